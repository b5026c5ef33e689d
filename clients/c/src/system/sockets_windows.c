#include <limits.h>
#include <winsock2.h>
#include <ws2tcpip.h>

#include "base/instant.h"
#include "system/sockets.h"

enum { WAIT_MS_MAX = 86400000 };

_Static_assert(WATCHES_MAX <= FD_SETSIZE, "select has to take all watched sockets");

int sockets_start(void) {
  WSADATA data;
  return WSAStartup(MAKEWORD(2, 2), &data);
}

void sockets_stop(void) { WSACleanup(); }

static int open_socket(socket_handle *handle, int family, int type) {
  u_long on = 1;
  *handle = WSASocketW(family, type, 0, NULL, 0, WSA_FLAG_OVERLAPPED | WSA_FLAG_NO_HANDLE_INHERIT);
  return *handle != NO_SOCKET && ioctlsocket(*handle, (long)FIONBIO, &on) == 0 ? 0 : WSAGetLastError();
}

static int last_error(void) {
  int error = WSAGetLastError();
  return error == WSAEWOULDBLOCK ? 0 : error;
}

int socket_connect(socket_handle *handle, const struct addrinfo *address) {
  int error = open_socket(handle, address->ai_family, SOCK_STREAM);
  if (error != 0) return error;
  BOOL on = TRUE;
  setsockopt(*handle, IPPROTO_TCP, TCP_NODELAY, (const char *)&on, sizeof on);
  return connect(*handle, address->ai_addr, (int)address->ai_addrlen) == 0 ? 0 : last_error();
}

int socket_outcome(socket_handle handle) {
  int error = 0;
  int size = sizeof error;
  return getsockopt(handle, SOL_SOCKET, SO_ERROR, (char *)&error, &size) == 0 ? error : WSAGetLastError();
}

static int outcome_of(int moved, size_t *length) {
  *length = moved < 0 ? 0 : (size_t)moved;
  return moved >= 0 ? 0 : last_error();
}

int socket_send(socket_handle handle, const char *bytes, size_t *length) {
  return outcome_of(send(handle, bytes, *length > INT_MAX ? INT_MAX : (int)*length, 0), length);
}

int socket_receive(socket_handle handle, char *bytes, size_t *length) {
  int moved = recv(handle, bytes, (int)*length, 0);
  return moved == 0 ? SOCKET_ENDED : outcome_of(moved, length);
}

void socket_close(socket_handle handle, bool resets) {
  struct linger at_once = {.l_onoff = 1, .l_linger = 0};
  if (resets) setsockopt(handle, SOL_SOCKET, SO_LINGER, (const char *)&at_once, sizeof at_once);
  closesocket(handle);
}

/** It uses select, because before Windows 10 2004, WSAPoll does not report a connection that has failed. */
void sockets_wait(struct watch *watches, size_t count, int64_t timeout_ms) {
  fd_set readable = {0};
  fd_set writable = {0};
  for (size_t i = 0; i < count; i++) {
    if (watches[i].handle == NO_SOCKET) continue;
    readable.fd_array[readable.fd_count++] = watches[i].handle;
    if (watches[i].wants_to_write) writable.fd_array[writable.fd_count++] = watches[i].handle;
  }
  fd_set failed = writable;
  long wait_ms = timeout_ms <= 0 ? 0 : (long)lesser(timeout_ms, WAIT_MS_MAX) + 1;
  struct timeval timeout = {.tv_sec = wait_ms / 1000, .tv_usec = wait_ms % 1000 * 1000};
  bool is_any_ready = select(0, &readable, &writable, &failed, &timeout) > 0;
  for (size_t i = 0; i < count; i++) {
    socket_handle handle = watches[i].handle;
    watches[i].is_ready =
        is_any_ready && (FD_ISSET(handle, &readable) || FD_ISSET(handle, &writable) || FD_ISSET(handle, &failed));
  }
}

/** select takes only sockets, so the waker is a datagram socket on the loopback interface that sends to itself. */
int waker_open(struct waker *waker) {
  struct sockaddr_in loopback = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
  struct sockaddr *address = (struct sockaddr *)&loopback;
  int size = sizeof loopback;
  int error = open_socket(&waker->watched, AF_INET, SOCK_DGRAM);
  if (error != 0) return error;
  waker->written = waker->watched;
  bool is_open = bind(waker->watched, address, size) == 0 && getsockname(waker->watched, address, &size) == 0 &&
                 connect(waker->watched, address, size) == 0;
  return is_open ? 0 : WSAGetLastError();
}

void waker_close(struct waker waker) {
  if (waker.watched != NO_SOCKET) socket_close(waker.watched, false);
}

void waker_wake(struct waker waker) { send(waker.written, "", 1, 0); }

void waker_reset(struct waker waker) {
  char byte = 0;
  while (recv(waker.watched, &byte, 1, 0) > 0) continue;
}
