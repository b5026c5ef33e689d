// Fuzzes every parser with libFuzzer. The first byte of an input is the letter of a target below.
#include <string.h>

#include "base/dates.h"
#include "check.h"
#include "json/write.h"
#include "license/token.h"
#include "local.h"
#include "scene.h"

/** The vendor of the vectors that seed the fuzzer. */
#define VENDOR_KEY "ed25519:iojj3XQJ8ZX9UtstPLpdcspnCb8dlBIb83SIAbQPb1w"

/** The canonical form of a value is read as the same value. */
static void fuzz_json(const struct buffer *input) {
  struct json value;
  struct json again;
  struct buffer text = {0};
  if (json_parse(&value, input->bytes, input->length, JSON_LICENSE)) json_free(&value);
  if (!json_parse(&value, input->bytes, input->length, JSON_MESSAGE)) return;
  json_write_canonical(&text, &value, NULL, NULL);
  CHECK_FOR(text.bytes, json_parse(&again, text.bytes, text.length, JSON_MESSAGE) && json_equal(&value, &again));
  json_free(&again);
  json_free(&value);
  buffer_free(&text);
}

/** A formatted address is read as the same address. */
static void fuzz_texts(const struct buffer *input) {
  struct address_list list;
  struct version version;
  lic_error error;
  bool is_list = address_list_parse(&list, input->bytes, "the input", &error);
  for (size_t i = 0; is_list && i < list.count; i++) {
    struct address again;
    struct address_text text = address_format(&list.addresses[i]);
    CHECK_FOR(text.text, address_parse(&again, text.text) == ADDRESS_TLS && address_equal(&again, &list.addresses[i]));
  }
  version_parse(&version, input->bytes);
  date_format_end(date_end_ms(input->bytes));
  crypto_is_key(input->bytes);
}

/** A welcome or a borrow token. */
static void fuzz_signed(const struct buffer *input) {
  struct trust trust;
  struct token token;
  struct json welcome;
  lic_error error;
  CHECK(trust_init(&trust, &(lic_options){.vendor_keys = VENDOR_KEY}, &error));
  if (token_verify(&token, input->bytes, &trust, &error)) token_is_never_returnable(&token);
  if (json_parse(&welcome, input->bytes, input->length, JSON_MESSAGE)) {
    trust_check_welcome(&trust, &welcome, &(struct greeting){"nonce", ""}, &error);
  }
  json_free(&welcome);
  token_free(&token);
  trust_free(&trust);
}

/** The terms of licenses, which no mutation of a signed file would reach. */
static void fuzz_terms(const struct buffer *input) {
  struct json files;
  struct entitlements entitlements = {0};
  bool is_read =
      json_parse(&files, input->bytes, input->length, JSON_LICENSE) && entitlements_read(&entitlements, &files);
  for (int kind = CLAIM_GRANT; is_read && kind <= CLAIM_RENEWAL; kind++) {
    struct wanted wanted = {.feature = "compare", .display = ":0", .count = 1, .count_min = 1};
    struct offer offer = {.feature = "compare", .version = "12.0", .count = 1};
    struct claim claim = {(enum claim_kind)kind, &wanted, &offer, 1780000000000, NULL};
    struct covered covered[2];
    struct refusal refusal;
    if (!coverage_check(&entitlements, &claim, &covered[0], &refusal)) continue;
    struct tally held = {0};
    tally_add(&held, &covered[0].use);
    claim.held = &held;
    coverage_check(&entitlements, &claim, &covered[1], &refusal);
    tally_free(&held);
  }
  entitlements_free(&entitlements);
  json_free(&files);
}

static void fuzz_frames(const struct buffer *input) {
  struct scene *scene = scene_new();
  scene_call(scene, CALL_CHECKOUT, "solve", 0);
  for (size_t at = 0; at < input->length && scene_link(scene)->stage == LINK_TRUSTED; at += 7) {
    buffer_add(&scene_link(scene)->inbox, input->bytes + at, input->length - at < 7 ? input->length - at : 7);
    engine_link_received(&scene->engine, scene_link(scene));
  }
  scene_free(scene);
}

static void play_line(struct scene *scene, const char *line, size_t length) {
  struct calls *calls = &scene->engine.calls;
  struct holding *holding = scene->engine.holdings.first;
  if (line[0] == '{') scene_receive(scene, line, length);
  if (line[0] == 's') scene_call(scene, CALL_CHECKOUT, "solve", 5000);
  if (line[0] == 'm') scene_call(scene, CALL_CHECKOUT, "mesh", 0);
  if (line[0] == 'r') scene_call(scene, CALL_CONSUME, "render", 0);
  if (line[0] == 'p') scene_pass(scene, 2000 * (int64_t)length);
  if (line[0] == 'x') link_fail(scene_link(scene), "NO_SERVER", "cut");
  if (line[0] == 'i' && holding != NULL) calls_release(calls, holding);
  if (line[0] == 'a' && calls->first != NULL && !calls->first->has_result) calls_abandon(calls, calls->first);
  scene_step(scene);
}

/** Each line is a message of the server or an action of the product. No server gets more than the license allows. */
static void fuzz_session(const struct buffer *input) {
  struct scene *scene = scene_new();
  for (const char *line = input->bytes; *line != '\0'; line += *line == '\n') {
    size_t length = strcspn(line, "\n");
    play_line(scene, line, length);
    line += length;
    int meshes = 0;
    for (const struct holding *one = scene->engine.holdings.first; one != NULL; one = one->next) {
      bool is_held = one->cover.license != NULL && !holding_has_ended(one);
      if (is_held && text_equal(one->offer.feature, "mesh")) meshes += one->offer.count;
    }
    CHECK(meshes <= 2);
  }
  engine_say_goodbye(&scene->engine);
  scene_step(scene);
  scene_free(scene);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
  static const struct {
    char letter;
    void (*fuzz)(const struct buffer *);
  } targets[] = {{'j', fuzz_json},    {'a', fuzz_texts},   {'w', fuzz_signed},       {'t', fuzz_terms},
                 {'f', fuzz_frames},  {'s', fuzz_session}, {'c', fuzz_setting},      {'l', fuzz_store},
                 {'h', fuzz_host_id}, {'p', fuzz_proxy},   {'m', fuzz_license_text}, {'k', fuzz_activation}};
  CHECK(crypto_start());
  for (size_t i = 0; size > 0 && i < sizeof targets / sizeof *targets; i++) {
    if (data[0] != (uint8_t)targets[i].letter) continue;
    struct buffer input = {0};
    buffer_add(&input, data + 1, size - 1);
    targets[i].fuzz(&input);
    buffer_free(&input);
  }
  return 0;
}
