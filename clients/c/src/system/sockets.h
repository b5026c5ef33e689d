// Sockets that never block, raise no SIGPIPE, and are not inherited by the product's child processes. Functions
// that return an int return 0 or an error number for system_describe().
#ifndef LIC_SYSTEM_SOCKETS_H
#define LIC_SYSTEM_SOCKETS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#ifdef _WIN32
typedef uintptr_t socket_handle;
#else
typedef int socket_handle;
#endif

#define NO_SOCKET ((socket_handle)-1)

struct addrinfo;

enum {
  /** The most sockets that one wait can watch. */
  WATCHES_MAX = 64,
  /** In place of an error number: the peer has closed the connection. */
  SOCKET_ENDED = -1,
};

/** Each start that succeeds needs a stop. */
int sockets_start(void);
void sockets_stop(void);

/** Begins to connect. Once the socket is ready for writing, socket_outcome() says whether that has succeeded. */
int socket_connect(socket_handle *handle, const struct addrinfo *address);
int socket_outcome(socket_handle handle);

/** Both set `length` to the bytes that they have moved, which is 0 if the socket is not ready. */
int socket_send(socket_handle handle, const char *bytes, size_t *length);
int socket_receive(socket_handle handle, char *bytes, size_t *length);

/** `resets`: with a TCP reset in place of a FIN. */
void socket_close(socket_handle handle, bool resets);

struct watch {
  /** NO_SOCKET is ignored. */
  socket_handle handle;
  bool wants_to_write;
  /** Set by the wait: the socket can be read, can be written as wanted, or has failed. */
  bool is_ready;
};

/** It may return early. The timeout may be NEVER_MS. */
void sockets_wait(struct watch *watches, size_t count, int64_t timeout_ms);

/** Lets any thread end a wait, by making a socket ready. */
struct waker {
  socket_handle watched;
  socket_handle written;
};

/** Both sockets begin as NO_SOCKET. Close the waker in either case. */
int waker_open(struct waker *waker);
void waker_close(struct waker waker);

/** A signal handler may call it. */
void waker_wake(struct waker waker);

void waker_reset(struct waker waker);

#endif
