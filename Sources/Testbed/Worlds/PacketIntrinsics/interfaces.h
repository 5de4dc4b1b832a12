// Namespaces and network interfaces: calls of Linux whose numbers and unions Swift does not see.
#pragma once

#include <arpa/inet.h>
#include <errno.h>
#include <linux/ethtool.h>
#include <linux/sockios.h>
#include <net/if.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/syscall.h>
#include <unistd.h>

// Moves this thread into a new, empty network namespace; 0, or -1 and errno.
static inline int network_namespace_make(void) { return (int)syscall(SYS_unshare, 0x40000000); }

// Removes what is mounted at the path, at once for those who look and later for those who use it; 0, or -1 and errno.
static inline int mount_detach(const char *path) { return umount2(path, MNT_DETACH | UMOUNT_NOFOLLOW); }

// Gives an interface of this thread's network namespace an IPv4 address and its network's mask, both as numbers of the
// host's byte order; 0, or -1 and errno. `control` is any socket of the namespace.
static inline int interface_set_address(int control, const char *name, unsigned address, unsigned mask) {
  struct ifreq request;
  memset(&request, 0, sizeof request);
  strncpy(request.ifr_name, name, IFNAMSIZ - 1);
  struct sockaddr_in value;
  memset(&value, 0, sizeof value);
  value.sin_family = AF_INET;
  value.sin_addr.s_addr = htonl(address);
  memcpy(&request.ifr_addr, &value, sizeof value);
  if (ioctl(control, SIOCSIFADDR, &request) != 0) return -1;
  value.sin_addr.s_addr = htonl(mask);
  memcpy(&request.ifr_netmask, &value, sizeof value);
  return ioctl(control, SIOCSIFNETMASK, &request);
}

// Switches an interface on, and address resolution (ARP) off when asked; 0, or -1 and errno.
static inline int interface_switch_on(int control, const char *name, int without_arp) {
  struct ifreq request;
  memset(&request, 0, sizeof request);
  strncpy(request.ifr_name, name, IFNAMSIZ - 1);
  if (ioctl(control, SIOCGIFFLAGS, &request) != 0) return -1;
  request.ifr_flags |= IFF_UP | (without_arp ? IFF_NOARP : 0);
  return ioctl(control, SIOCSIFFLAGS, &request);
}

// Has the kernel compute checksums before packets leave by an interface; 0, or -1 and errno.
static inline int interface_complete_checksums(int control, const char *name) {
  struct ifreq request;
  memset(&request, 0, sizeof request);
  strncpy(request.ifr_name, name, IFNAMSIZ - 1);
  struct ethtool_value value = {ETHTOOL_STXCSUM, 0};
  request.ifr_data = (char *)&value;
  return ioctl(control, SIOCETHTOOL, &request);
}
