// libpcap (`libpcap-dev` on Debian), and inline wrappers of calls of Linux that Swift's Glibc module lacks.
#pragma once

// No _GNU_SOURCE here: with it fd_set differs from the one of Swift's Glibc module, and no file could import both.
//
// Swift's Glibc module comes first, so that what both know belongs to it: else a file that imports Glibc alone could not use
// the members of `timespec` and the like once another file of its room imports this.
#if __has_include(<SwiftGlibc.h>)
#include <SwiftGlibc.h>
#endif
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <net/if.h>
#include <pcap/pcap.h>
#include <sys/syscall.h>
#include <unistd.h>

// Moves this thread into the network namespace that a descriptor stands for; 0, or -1 and errno.
static inline int network_namespace_enter(int descriptor) { return (int)syscall(SYS_setns, descriptor, 0x40000000); }

#include "forwarding.h"
#include "interfaces.h"
