#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/instant.h"
#include "system/forks.h"
#include "system/sockets.h"

// Without these flags, as on macOS, the options of configure() have the same effect. Only a posix_spawn() just before
// them still inherits the socket, since it runs no fork handlers.
#ifndef SOCK_CLOEXEC
#define SOCK_CLOEXEC 0
#endif
#ifndef MSG_NOSIGNAL
#define MSG_NOSIGNAL 0
#endif

enum { WAIT_MS_MAX = 86400000 };

int sockets_start(void) { return 0; }

void sockets_stop(void) {}

static int configure(socket_handle handle) {
#ifdef SO_NOSIGPIPE
  int on = 1;
  if (setsockopt(handle, SOL_SOCKET, SO_NOSIGPIPE, &on, sizeof on) != 0) return errno;
#endif
  return fcntl(handle, F_SETFD, FD_CLOEXEC) == -1 || fcntl(handle, F_SETFL, O_NONBLOCK) == -1 ? errno : 0;
}

/** While forks are blocked: takes the result of a call that opens a descriptor. */
static int adopt(socket_handle *handle, int opened) {
  *handle = NO_SOCKET;
  if (opened < 0) return errno;
  if (!forks_add_descriptor(opened)) {
    close(opened);
    return ENOMEM;
  }
  *handle = opened;
  return configure(opened);
}

int socket_connect(socket_handle *handle, const struct addrinfo *address) {
  forks_block();
  int error = adopt(handle, socket(address->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0));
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
  poll(polled, (nfds_t)count, timeout_ms <= 0 ? 0 : (int)lesser(timeout_ms, WAIT_MS_MAX) + 1);
  for (size_t i = 0; i < count; i++) watches[i].is_ready = polled[i].revents != 0;
}

int waker_open(struct waker *waker) {
  int pair[2];
  forks_block();
  int error = socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) == 0 ? 0 : errno;
  if (error == 0) {
    int first = adopt(&waker->watched, pair[0]);
    int second = adopt(&waker->written, pair[1]);
    error = first != 0 ? first : second;
  }
  forks_unblock();
  return error;
}

void waker_close(struct waker waker) {
  if (waker.written != NO_SOCKET) socket_close(waker.written, false);
  if (waker.watched != NO_SOCKET) socket_close(waker.watched, false);
}

/** It fails if the socket is full, which is then ready anyway. */
void waker_wake(struct waker waker) {
  int saved = errno;
  sendto(waker.written, "", 1, MSG_NOSIGNAL, NULL, 0);
  errno = saved;
}

/** It reads only once, so that threads which keep waking can't hold it here. What is left ends the next wait. */
void waker_reset(struct waker waker) {
  char bytes[4096];
  recv(waker.watched, bytes, sizeof bytes, 0);
}
