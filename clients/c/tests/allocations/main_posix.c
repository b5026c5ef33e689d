// Makes the allocations of OpenSSL fail, each in a process of its own: allocations SOCKET SIGNATURES STRIDE
// SOCKET is the Unix socket of a TLS server that sends "a" and then echoes. SIGNATURES is the JSON of `unit
// signatures`.
#include <limits.h>
#include <openssl/crypto.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/text.h"
#include "check.h"
#include "json/json.h"
#include "network/tls.h"

enum {
  /** The first allocations make OpenSSL's locks, so the stride skips none of them. */
  UNSKIPPED = 10,
  HANG_S = 60,
  /** The README names the two allocations whose failure hangs OpenSSL. The search does not wait long for those. */
  KNOWN_HANG_S = 1,
};

/** The exit code of a process. */
enum outcome { RECOVERED, STUCK, NOT_REACHED };

static struct sockaddr_un server = {.sun_family = AF_UNIX};
static struct json signatures;
static long count;
static long first_failure;
static long last_failure;

static void *reallocate(void *block, size_t size, const char *file, int line) {
  (void)file;
  (void)line;
  count++;
  return count >= first_failure && count <= last_failure ? NULL : realloc(block, size);
}

static void *allocate(size_t size, const char *file, int line) {
  return size == 0 ? NULL : reallocate(NULL, size, file, line);
}

/** False if a valid signature is refused. An invalid one must never be accepted. */
static bool verify_signatures(void) {
  bool is_right = true;
  for (const struct json *vector = signatures.items; vector < signatures.items + signatures.count; vector++) {
    struct buffer message = {0};
    buffer_add_text(&message, json_text(vector, "message"));
    bool is_valid = crypto_verifies(json_text(vector, "key"), &message, json_text(vector, "signature"));
    CHECK_FOR(json_text(vector, "name"), !is_valid || json_is_true(vector, "isValid"));
    is_right = is_right && is_valid == json_is_true(vector, "isValid");
    buffer_free(&message);
  }
  return is_right;
}

/** Sends what is due, and receives once. */
static bool exchange(struct tls *tls, int peer, struct buffer *outbox, struct buffer *inbox) {
  struct buffer encrypted = {0};
  char bytes[8192];
  bool is_sent = tls_send(tls, outbox, &encrypted) && send(peer, encrypted.bytes, encrypted.length, MSG_NOSIGNAL) >= 0;
  buffer_free(&encrypted);
  ssize_t length = is_sent ? read(peer, bytes, sizeof bytes) : 0;
  return length > 0 && tls_receive(tls, bytes, (size_t)length, inbox);
}

/** The server's first byte shows that the handshake is complete. */
static bool converse(struct tls *tls) {
  struct buffer outbox = {0};
  struct buffer inbox = {0};
  char hash[HASH_SIZE];
  int peer = socket(AF_UNIX, SOCK_STREAM, 0);
  CHECK(connect(peer, (struct sockaddr *)&server, sizeof server) == 0);
  bool is_alive = tls_receive(tls, NULL, 0, &inbox);
  while (is_alive && inbox.length < 1) is_alive = exchange(tls, peer, &outbox, &inbox);
  if (is_alive) buffer_add_char(&outbox, 'b');
  while (is_alive && inbox.length < 2) is_alive = exchange(tls, peer, &outbox, &inbox);
  CHECK(!is_alive || text_equal(buffer_text(&inbox), "ab"));
  buffer_free(&inbox);
  close(peer);
  return tls_certificate_hash(tls, hash) && is_alive;
}

/** All that the client asks of OpenSSL. Like the client, it continues after any failure but that of the start. */
static bool use_openssl(void) {
  bool is_done = crypto_start();
  if (is_done) {
    char id[ID_SIZE];
    crypto_random_id(id, sizeof id);
    is_done = verify_signatures() && id[0] != '\0';
    struct tls_context *context = tls_new_context();
    struct tls *tls = tls_new_client(context, "localhost");
    is_done = tls != NULL && converse(tls) && is_done;
    tls_free_client(tls);
    tls_free_context(context);
  }
  crypto_leave_thread();
  return is_done;
}

static enum outcome survive(long first, long last) {
  bool is_first_lock = count == 0 && (first == 2 || first == 3);
  alarm(is_first_lock ? KNOWN_HANG_S : HANG_S);
  count = 0;
  first_failure = first;
  last_failure = last;
  bool is_done = use_openssl();
  if (count < first) return NOT_REACHED;
  last_failure = 0;
  return is_done || use_openssl() ? RECOVERED : STUCK;
}

/** Prints one line of JSON. `is_lasting` makes all later allocations of that use fail too. */
static void search(const char *use, bool is_lasting, long stride) {
  long outcomes[NOT_REACHED + 1] = {0};
  const char *separator = "";
  printf("{\"use\":\"%s\",\"isLasting\":%s,\"crashes\":[", use, is_lasting ? "true" : "false");
  for (long number = 1; outcomes[NOT_REACHED] == 0; number += number < UNSKIPPED ? 1 : stride) {
    int status = 0;
    pid_t child = fork();
    if (child == 0) _exit((int)survive(number, is_lasting ? LONG_MAX : number));
    CHECK(child > 0 && waitpid(child, &status, 0) == child);
    if (WIFEXITED(status)) {
      outcomes[WEXITSTATUS(status)]++;
    } else {
      printf("%s{\"allocation\":%ld,\"signal\":%d}", separator, number, WTERMSIG(status));
      separator = ",";
    }
  }
  printf("],\"recovered\":%ld,\"stuck\":%ld}\n", outcomes[RECOVERED], outcomes[STUCK]);
  fflush(stdout);
}

int main(int argc, char **argv) {
  CHECK(argc == 4 && json_parse(&signatures, argv[2], strlen(argv[2]), JSON_MESSAGE));
  text_format(server.sun_path, sizeof server.sun_path, "%s", argv[1]);
  long stride = strtol(argv[3], NULL, 10);
  CHECK(stride > 0 && CRYPTO_set_mem_functions(allocate, reallocate, NULL) == 1);
  search("first", false, stride);
  search("first", true, stride);
  CHECK(use_openssl());
  search("later", false, stride);
  search("later", true, stride);
  return EXIT_SUCCESS;
}
