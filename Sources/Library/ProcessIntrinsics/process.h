// Calls of the system that Swift cannot make: they take a varying number of arguments, or its module of the C library lacks them.
#pragma once

#include <malloc.h>
#include <signal.h>
#include <spawn.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

// Has the system kill this process when the thread that started it ends; 0 when that is so from now on.
static inline int process_dies_with_parent(void) { return prctl(PR_SET_PDEATHSIG, SIGKILL); }

// A file without a name that ends with its last descriptor, which programs that are started do not inherit; or -1.
static inline int nameless_file_make(void) { return (int)syscall(SYS_memfd_create, "eraft", 1U); }

// The two ends of a pipe, which programs that are started do not inherit; 0, or -1 and errno.
static inline int pipe_make(int ends[2]) { return (int)syscall(SYS_pipe2, ends, 02000000); }

// Has the system begin to write a part of a file to its disk, without waiting for that; 0, or -1 and errno.
static inline int file_write_begin(int file, off_t offset, off_t count) {
  return (int)syscall(SYS_sync_file_range, file, offset, count, 2U);
}

// Not a call of the system, but as far out of reach: has the processor fetch so many bytes from an address on, which need not be valid.
static inline void memory_prefetch(const void *address, long count) {
  const char *first = (const char *)address;
  for (long offset = 0; offset < count - 1; offset += 64) __builtin_prefetch(first + offset);
  __builtin_prefetch(first + count - 1);
}

int posix_spawn_file_actions_addclosefrom_np(posix_spawn_file_actions_t *actions, int first);

// Has a program that is started get none of this process's descriptors from `first` on; 0 when that is noted.
static inline int spawned_program_closes_from(posix_spawn_file_actions_t *actions, int first) {
  return posix_spawn_file_actions_addclosefrom_np(actions, first);
}
