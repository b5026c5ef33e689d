#include <errno.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/instant.h"
#include "system/forks.h"
#include "system/sockets.h"

enum { WAIT_MS_MAX = 86400000 };

int sockets_start(void) { return 0; }

void sockets_stop(void) {}

/** While forks are blocked: takes the result of a call that opens a descriptor. */
static int adopt(socket_handle *handle, int opened) {
  *handle = NO_SOCKET;
  if (opened < 0) return errno;
  if (!forks_add_descriptor(opened)) {
    close(opened);
    return ENOMEM;
  }
  *handle = opened;
  return 0;
}

int socket_connect(socket_handle *handle, const struct addrinfo *address) {
  forks_block();
  int error = adopt(handle, socket(address->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  forks_unblock();
  if (error != 0) return error;
  int on = 1;
  setsockopt(*handle, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  return connect(*handle, address->ai_addr, address->ai_addrlen) == 0 || errno == EINPROGRESS ? 0 : errno;
}

int socket_outcome(socket_handle handle) {
  int error = 0;
  socklen_t size = sizeof error;
  return getsockopt(handle, SOL_SOCKET, SO_ERROR, &error, &size) == 0 ? error : errno;
}

static int outcome_of(ssize_t moved, size_t *length) {
  *length = moved < 0 ? 0 : (size_t)moved;
  return moved >= 0 || errno == EAGAIN || errno == EINTR ? 0 : errno;
}

int socket_send(socket_handle handle, const char *bytes, size_t *length) {
  return outcome_of(send(handle, bytes, *length, MSG_NOSIGNAL), length);
}

int socket_receive(socket_handle handle, char *bytes, size_t *length) {
  ssize_t moved = recv(handle, bytes, *length, 0);
  return moved == 0 ? SOCKET_ENDED : outcome_of(moved, length);
}

void socket_close(socket_handle handle, bool resets) {
  struct linger at_once = {.l_onoff = 1, .l_linger = 0};
  if (resets) setsockopt(handle, SOL_SOCKET, SO_LINGER, &at_once, sizeof at_once);
  forks_block();
  forks_remove_descriptor(handle);
  close(handle);
  forks_unblock();
}

void sockets_wait(struct watch *watches, size_t count, int64_t timeout_ms) {
  struct pollfd polled[WATCHES_MAX] = {{0}};
  for (size_t i = 0; i < count; i++) {
    polled[i] =
        (struct pollfd){.fd = watches[i].handle, .events = watches[i].wants_to_write ? POLLIN | POLLOUT : POLLIN};
  }
  poll(polled, count, timeout_ms <= 0 ? 0 : (int)lesser(timeout_ms, WAIT_MS_MAX) + 1);
  for (size_t i = 0; i < count; i++) watches[i].is_ready = polled[i].revents != 0;
}

int waker_open(socket_handle *waker) {
  forks_block();
  int error = adopt(waker, eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK));
  forks_unblock();
  return error;
}

void waker_wake(socket_handle waker) {
  int saved = errno;
  eventfd_write(waker, 1);
  errno = saved;
}

void waker_reset(socket_handle waker) {
  eventfd_t count = 0;
  eventfd_read(waker, &count);
}
