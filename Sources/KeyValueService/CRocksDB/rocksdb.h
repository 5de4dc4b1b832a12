// RocksDB's own C interface: `librocksdb-dev` on Debian.
#pragma once

#include <rocksdb/c.h>
