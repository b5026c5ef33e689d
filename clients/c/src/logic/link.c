#include "logic/link.h"

#include "base/failure.h"
#include "json/write.h"
#include "logic/messages.h"

enum frame_kind { FRAME_TEXT = 1, FRAME_END = 8, FRAME_PING = 9, FRAME_PONG = 10 };

enum {
  HEADER_BYTES = 5,
  /** Every release of the servers speaks this version. */
  PROTOCOL_VERSION = 3,
  /** A quicker lookup gives a call no further time. */
  SLOW_LOOKUP_MS = 500,
  CONNECT_MS_MAX = 5000,
  /** A busy server queues its handshakes. */
  HANDSHAKE_MS_MAX = 60000,
  PAUSE_MS_MIN = 100,
  PAUSE_MS_MAX = 5000,
};

static void enter(struct link *link, enum link_stage stage, int64_t timeout_ms) {
  link->stage = stage;
  link->is_looking_up = false;
  link->stage_since_ms = link->clock->now.monotonic_ms;
  link->stage_until_ms = link->stage_since_ms + timeout_ms;
}

static void send_frame(struct link *link, enum frame_kind kind, const char *payload, size_t length) {
  unsigned char header[HEADER_BYTES] = {[4] = (unsigned char)kind};
  for (unsigned i = 0; i < 4; i++) header[i] = (unsigned char)(length >> (24 - 8 * i));
  buffer_add(&link->outbox, header, sizeof header);
  buffer_add(&link->outbox, payload, length);
}

void link_init(struct link *link, struct clock *clock) {
  *link = (struct link){.clock = clock, .resolved_ms = LONG_AGO_MS, .dialled_ms = LONG_AGO_MS, .probed_ms = NEVER_MS};
  link_forgive(link);
}

void link_free(struct link *link) {
  buffer_free(&link->inbox);
  buffer_free(&link->outbox);
}

bool link_is_open(const struct link *link) { return link->stage != LINK_CLOSED && link->stage != LINK_CLOSING; }

bool link_awaits_welcome(const struct link *link) {
  return link->stage == LINK_ACCEPTED || link->stage == LINK_GREETING;
}

bool link_is_in_control(const struct link *link) {
  return link->stage == LINK_TRUSTED && text_equal(link->view.state, "in-control");
}

bool link_has_failed_permanently(const struct link *link) {
  return text_is_among(link->failure.code, "SERVER_NOT_TRUSTED PROTOCOL_UNSUPPORTED CRYPTO_UNSUPPORTED");
}

void link_dial(struct link *link) {
  link->dials++;
  link->has_answered_second = false;
  link->dialled_ms = link->clock->now.monotonic_ms;
  enter(link, LINK_DIALING, LOOKUP_MS_MAX);
}

void link_looking_up(struct link *link) { link->is_looking_up = true; }

void link_connecting(struct link *link) {
  int64_t now_ms = link->clock->now.monotonic_ms;
  if (link->is_looking_up && now_ms >= link->stage_since_ms + SLOW_LOOKUP_MS) link->resolved_ms = now_ms;
  link->is_looking_up = false;
  link->stage_until_ms = now_ms + CONNECT_MS_MAX;
}

const char *link_silence(const struct link *link) {
  return link->is_looking_up ? "the DNS resolver did not respond; check this machine's name servers" : "no answer";
}

void link_accepted(struct link *link) { enter(link, LINK_ACCEPTED, HANDSHAKE_MS_MAX); }

void link_dialing_again(struct link *link) { enter(link, LINK_DIALING, CONNECT_MS_MAX); }

void link_note_second_failure(struct link *link, const struct link_failure *failure) {
  link->has_answered_second = link->failure.is_other_protocol = failure->is_other_protocol;
  if (!failure->is_other_protocol) return;
  // The time decides when the address is dialled again, and whether a call fails fast.
  int64_t at_ms = link->failure.at_ms;
  link->failure = *failure;
  link->failure.at_ms = at_ms;
}

void link_fail_for_silence(struct link *link) {
  bool is_stalled = link_awaits_welcome(link);
  struct link_failure before = link->failure;
  link_fail(link, "NO_SERVER", link_silence(link));
  link->failure.is_stalled = is_stalled;
  if (link->has_answered_second) link_note_second_failure(link, &before);
}

void link_check_timeout(struct link *link) {
  if (link_is_open(link) && clock_waited(link->clock, link->stage_since_ms, link->stage_until_ms))
    link_fail_for_silence(link);
}

void link_send(struct link *link, struct buffer *message) {
  if (link_is_open(link)) send_frame(link, FRAME_TEXT, message->bytes, message->length);
  if (message->has_failed || link->outbox.has_failed) link_fail(link, "NO_SERVER", "there is not enough memory");
  buffer_free(message);
}

void link_close(struct link *link) {
  if (!link_is_open(link)) return;
  buffer_free(&link->outbox);
  if (link->stage >= LINK_GREETING && !link->has_carried_session) send_frame(link, FRAME_END, "", 0);
  enter(link, LINK_CLOSING, NEVER_MS);
  clock_step_again(link->clock);
}

void link_closed(struct link *link) {
  link_free(link);
  link->has_carried_session = false;
  link->has_spoken = false;
  link->opened_session[0] = '\0';
  enter(link, LINK_CLOSED, NEVER_MS);
}

void link_fail(struct link *link, const char *code, const char *message) {
  if (!link_is_open(link)) return;
  link_close(link);
  text_copy(link->failure.code, sizeof link->failure.code, code);
  text_copy(link->failure.message, sizeof link->failure.message, message);
  link->failure.is_foreign = link->failure.is_other_protocol = link->failure.is_stalled = false;
  link->failure.at_ms = link->clock->now.monotonic_ms;
  link->pause_ms = lesser(greater(2 * link->pause_ms, PAUSE_MS_MIN), PAUSE_MS_MAX);
  link->pause_ms -= crypto_random_up_to(link->pause_ms / 4);
}

void link_forgive(struct link *link) {
  link->failure = (struct link_failure){.at_ms = LONG_AGO_MS};
  link->has_answered_second = false;
  link->pause_ms = 0;
}

void link_fail_for_protocol(struct link *link, const char *message) {
  if (!link_is_open(link)) return;
  link_fail(link, "NO_SERVER", message);
  link->failure.is_other_protocol = true;
}

static void fail_for_protocol(struct link *link) { link_fail_for_protocol(link, "it does not use the lic protocol"); }

/** Whether the inbox begins with a whole, valid frame. */
static bool has_frame(struct link *link, int *kind, size_t *length) {
  const unsigned char *header = (const unsigned char *)link->inbox.bytes;
  if (link->inbox.has_failed) link_fail(link, "NO_SERVER", "there is not enough memory");
  if (!link_is_open(link) || link->inbox.length < HEADER_BYTES) return false;
  *length = 0;
  for (size_t i = 0; i < 4; i++) *length = *length << 8U | header[i];
  *kind = header[4];
  if (*kind == FRAME_END) link_fail(link, "NO_SERVER", "the server closed the connection");
  if (*length > ANSWER_BYTES_MAX || (*kind != FRAME_TEXT && *kind != FRAME_PING && *kind != FRAME_PONG)) {
    fail_for_protocol(link);
  }
  return link_is_open(link) && link->inbox.length - HEADER_BYTES >= *length;
}

static void note_message(struct link *link) {
  link->has_spoken = true;
  link->is_silent = false;
  link->heard_ms = link->clock->now.monotonic_ms;
  link->probed_ms = NEVER_MS;
}

bool link_next_message(struct link *link, struct json *message) {
  int kind = 0;
  size_t length = 0;
  while (has_frame(link, &kind, &length)) {
    bool has_message = kind == FRAME_TEXT && message_parse(message, link->inbox.bytes + HEADER_BYTES, length);
    buffer_drop(&link->inbox, HEADER_BYTES + length);
    // A welcome can take megabytes, which an idle client should not keep.
    if (link->inbox.length == 0) buffer_free(&link->inbox);
    if (has_message) {
      note_message(link);
      return true;
    }
    if (kind == FRAME_TEXT) fail_for_protocol(link);
    // Anything that is on its way answers a ping.
    if (kind == FRAME_PING && link->outbox.length == 0) send_frame(link, FRAME_PONG, "", 0);
  }
  return false;
}

void link_announce_resets(struct link *link) { send_frame(link, FRAME_PONG, "", 0); }

static void put_proof(struct buffer *hello, const struct access *access, const struct greeting *greeting) {
  char proof[SECRET_SIZE];
  if (!access_prove(proof, access, greeting->nonce, greeting->certificate_hash)) hello->has_failed = true;
  json_open(hello, "access", '{');
  json_put_text(hello, "id", access->id);
  json_put_text(hello, "proof", proof);
  json_close(hello, '}');
}

void link_greet(struct link *link, const char *certificate_hash, const struct introduction *client) {
  const struct license *license = client->trust->licenses;
  link->stage = LINK_GREETING;
  crypto_random_id(link->greeting.nonce, sizeof link->greeting.nonce);
  text_copy(link->greeting.certificate_hash, sizeof link->greeting.certificate_hash, certificate_hash);
  struct buffer hello = {0};
  json_open(&hello, NULL, '{');
  json_put_text(&hello, "t", "hello");
  json_open(&hello, "protocol", '{');
  json_put_number(&hello, "min", PROTOCOL_VERSION);
  json_put_number(&hello, "max", PROTOCOL_VERSION);
  json_close(&hello, '}');
  json_put_text(&hello, "nonce", link->greeting.nonce);
  json_put_text(&hello, "agent", "lic-c " LIC_VERSION);
  json_put_optional_text(&hello, "licenseHash", license == NULL ? NULL : license->hash);
  json_put_optional_text(&hello, "receipt", client->receipt);
  json_put_flag(&hello, "relay", true);
  json_put_flag(&hello, "patient", true);
  if (access_is_set(client->access) && certificate_hash[0] != '\0') put_proof(&hello, client->access, &link->greeting);
  link->has_named_process = processes_put_own(client->processes, &hello);
  json_close(&hello, '}');
  link_send(link, &hello);
}

static void trust_server(struct link *link, const struct json *welcome, const struct license *license) {
  const struct json *settings = json_member(welcome, "settings");
  link->view = (struct server_view){
      .license = license,
      .repeat_after_ms = json_whole(settings, "repeatAfterMs"),
      .lease_ms = json_whole(settings, "leaseMs"),
      .return_over_ms = json_whole(settings, "returnOverMs"),
      .spread_over_ms = json_whole(settings, "spreadOverMs"),
  };
  text_copy(link->view.key, sizeof link->view.key, json_text(json_member(welcome, "server"), "key"));
  text_copy(link->view.name, sizeof link->view.name, json_text(json_member(welcome, "server"), "name"));
  link_update_view(link, welcome);
  link_forgive(link);
  enter(link, LINK_TRUSTED, NEVER_MS);
}

bool link_check_welcome(struct link *link, const struct json *welcome, struct trust *trust) {
  if (message_is(welcome, "error")) {
    const char *code = json_text(welcome, "code");
    bool is_known = text_is_among(code, "PROTOCOL_UNSUPPORTED ACCESS_REFUSED");
    link_fail(link, is_known ? code : "NO_SERVER", json_text(welcome, "message"));
  } else if (!message_is(welcome, "welcome")) {
    fail_for_protocol(link);
  } else if (json_number(welcome, "protocol") != (double)PROTOCOL_VERSION) {
    link_fail(link, "PROTOCOL_UNSUPPORTED", "it chose a protocol version that this client does not support");
  } else {
    lic_error error;
    const struct license *license = trust_check_welcome(trust, welcome, &link->greeting, &error);
    if (license == NULL) {
      link_fail(link, failure_is(&error, "CRYPTO_UNSUPPORTED") ? error.code : "SERVER_NOT_TRUSTED", error.message);
    } else if (!json_is_true(welcome, "bookings")) {
      link_fail(link, "PROTOCOL_UNSUPPORTED", "it is too old for this product, so ask its administrator to upgrade it");
    } else {
      trust_server(link, welcome, license);
    }
    link->failure.is_foreign = license == NULL && trust_is_foreign(trust, json_text(welcome, "license"));
  }
  return link->stage == LINK_TRUSTED;
}

void link_update_view(struct link *link, const struct json *message) {
  text_copy(link->view.state, sizeof link->view.state, json_text(message, "state"));
  link->view.term = json_number(message, "term");
  link->view.relays = json_is_true(message, "relays");
  link->view.is_avoided = json_is_true(message, "avoid");
  link->view.has_holder_fields = json_is_true(message, "holderFields");
  text_copy(link->view.leader_name, NAME_SIZE, json_text(json_member(message, "control"), "name"));
}
