// Forwarding packets: calls of Linux that Swift's Glibc module lacks.
#pragma once

#include <poll.h>
#include <stdint.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

// A packet to be sent with others in one call: `struct mmsghdr` under a name that needs no _GNU_SOURCE.
struct outgoing_packet {
  struct msghdr header;
  unsigned sent;
};

// Sends packets without waiting; how many were sent, or -1 and errno when the first was not.
static inline int packets_send(int socket, struct outgoing_packet *packets, unsigned count) {
  return (int)syscall(SYS_sendmmsg, socket, packets, count, MSG_DONTWAIT);
}

// A descriptor that becomes readable when 8 bytes, a number above zero, are written to it; or -1 and errno.
static inline int bell_make(int waits) {
  return (int)syscall(SYS_eventfd2, 0, 02000000 | (waits ? 0 : 04000));
}

// Waits until one of two descriptors can be read, at most for some nanoseconds; below zero, for ever.
static inline void wait_for_either(int first, int second, int64_t nanoseconds) {
  struct pollfd descriptors[2] = {{first, POLLIN, 0}, {second, POLLIN, 0}};
  struct timespec span = {nanoseconds / 1000000000, nanoseconds % 1000000000};
  (void)syscall(SYS_ppoll, descriptors, 2, nanoseconds < 0 ? (struct timespec *)0 : &span, (void *)0, 8);
}

// Has the kernel wake this thread when it asked to be woken, and not up to 50 us later to save power; 0 when it does.
static inline int thread_wakes_exactly(void) { return prctl(PR_SET_TIMERSLACK, 1UL, 0UL, 0UL, 0UL); }

// Has the kernel say when it got each datagram of a socket; 0, or -1 and errno.
static inline int datagrams_stamp(int socket) {
  int yes = 1;
  return setsockopt(socket, SOL_SOCKET, SO_TIMESTAMPNS, &yes, sizeof yes);
}

// Takes a datagram without waiting and says when the kernel got it, in nanoseconds since 1970, or 0 when that is not known;
// its length, or -1 and errno.
static inline long datagram_receive(int socket, void *bytes, size_t size, int64_t *time) {
  struct iovec piece = {bytes, size};
  // Aligned as its first part, whose size is a number of the machine's width.
  size_t control[16];
  struct msghdr message = {0};
  message.msg_iov = &piece;
  message.msg_iovlen = 1;
  message.msg_control = control;
  message.msg_controllen = sizeof control;
  long length = recvmsg(socket, &message, MSG_DONTWAIT);
  *time = 0;
  if (length < 0) return length;
  for (struct cmsghdr *part = CMSG_FIRSTHDR(&message); part; part = CMSG_NXTHDR(&message, part)) {
    if (part->cmsg_level != SOL_SOCKET || part->cmsg_type != SO_TIMESTAMPNS) continue;
    struct timespec stamp;
    memcpy(&stamp, CMSG_DATA(part), sizeof stamp);
    *time = (int64_t)stamp.tv_sec * 1000000000 + stamp.tv_nsec;
  }
  return length;
}

// Keeps this thread to one of the processors that it may use, counted from the last one; 0, or -1 when there is none.
static inline int thread_keeps_to(int place_from_last) {
  unsigned long allowed[16] = {0}, chosen[16] = {0};
  const int bits = 8 * sizeof allowed[0];
  if (syscall(SYS_sched_getaffinity, 0, sizeof allowed, allowed) < 0) return -1;
  for (int processor = 16 * bits - 1; processor >= 0; processor--) {
    unsigned long bit = 1UL << (processor % bits);
    if (!(allowed[processor / bits] & bit) || place_from_last-- > 0) continue;
    chosen[processor / bits] = bit;
    return (int)syscall(SYS_sched_setaffinity, 0, sizeof chosen, chosen);
  }
  return -1;
}

// Has this thread run only where no other one wants to; 0, or an error number.
static inline int thread_yields_to_all(void) {
  struct { int priority; } parameters = {0};
  return (int)syscall(SYS_sched_setscheduler, 0, 5, &parameters);
}

// Does nothing for some microseconds, and leaves the processor's units to its twin.
static inline void processor_rests(void) {
  for (int i = 0; i < 256; i++) {
#if defined(__x86_64__) || defined(__i386__)
    __builtin_ia32_pause();
#elif defined(__aarch64__)
    __asm__ volatile("yield");
#endif
  }
}
