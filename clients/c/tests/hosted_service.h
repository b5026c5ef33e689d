// A record of hosted seats whose address refuses every connection, for tests that need no server.
#ifndef LIC_TESTS_HOSTED_SERVICE_H
#define LIC_TESTS_HOSTED_SERVICE_H

#ifdef _WIN32
#include <winsock2.h>
#include <ws2tcpip.h>
#else
#include <netinet/in.h>
#include <sys/socket.h>
#endif

#include "base/text.h"
#include "service.h"
#include "system/sockets.h"

#define HOSTED_SECRET "the-secret-of-the-test"

/** A port on loopback that this process has bound until it ends, and which refuses connections. */
static inline int closed_port(void) {
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(0x7F000001)};
  socklen_t size = sizeof address;
  CHECK(sockets_start() == 0);
  socket_handle bound = (socket_handle)socket(AF_INET, SOCK_STREAM, 0);
  CHECK(bind(bound, (struct sockaddr *)&address, size) == 0);
  CHECK(getsockname(bound, (struct sockaddr *)&address, &size) == 0);
  return ntohs(address.sin_port);
}

static inline void write_hosted_record(char text[SENTENCE_SIZE], int port, int issued_ms) {
  text_format(text, SENTENCE_SIZE,
              "{\"kind\":\"hosted\",\"licenseId\":\"H1\",\"licensee\":\"Ann\",\"token\":\"t\",\"issuedAtMs\":%d,"
              "\"refreshAtMs\":9007199254740991,\"addresses\":[\"wss://127.0.0.1:%d\",\"tls://127.0.0.1:%d\"],"
              "\"features\":[\"solve\"],"
              "\"access\":{\"id\":\"a\",\"secret\":\"" HOSTED_SECRET "\"},\"unknown\":1}",
              issued_ms, port, port);
}

#endif
