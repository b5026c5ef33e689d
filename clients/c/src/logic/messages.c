#include "logic/messages.h"

#include "json/shape.h"

static const struct field end[] = {
    {"grant", FIELD_TEXT, FIELD_REQUIRED, NULL},
    {"reason", FIELD_NAME, FIELD_REQUIRED, NULL},
    {0},
};

static const struct field grant[] = {
    {"id", FIELD_NAME, FIELD_REQUIRED, NULL},           {"feature", FIELD_NAME, FIELD_REQUIRED, NULL},
    {"version", FIELD_NAME, FIELD_REQUIRED, NULL},      {"count", FIELD_COUNT, FIELD_REQUIRED, NULL},
    {"leaseMs", FIELD_DURATION, FIELD_REQUIRED, NULL},  {"state", FIELD_TEXT, FIELD_REQUIRED, NULL},
    {"checkoutSeq", FIELD_WHOLE, FIELD_REQUIRED, NULL}, {0},
};

static const struct field place[] = {
    {"checkoutSeq", FIELD_WHOLE, FIELD_REQUIRED, NULL},
    {"position", FIELD_WHOLE, FIELD_REQUIRED, NULL},
    {0},
};

static const struct field denial[] = {
    {"code", FIELD_NAME, FIELD_REQUIRED, NULL},
    {"message", FIELD_TEXT, FIELD_REQUIRED, NULL},
    {"leftMs", FIELD_NUMBER, FIELD_OPTIONAL, NULL},
    {0},
};

static const struct field consumption[] = {
    {"feature", FIELD_NAME, FIELD_REQUIRED, NULL},      {"version", FIELD_NAME, FIELD_REQUIRED, NULL},
    {"count", FIELD_COUNT, FIELD_REQUIRED, NULL},       {"left", FIELD_NUMBER, FIELD_REQUIRED, NULL},
    {"resetsAtMs", FIELD_NUMBER, FIELD_OPTIONAL, NULL}, {0},
};

static const struct field settings[] = {
    {"repeatAfterMs", FIELD_DURATION, FIELD_REQUIRED, NULL},
    {"leaseMs", FIELD_DURATION, FIELD_REQUIRED, NULL},
    {"returnOverMs", FIELD_DURATION, FIELD_OPTIONAL, NULL},
    {"spreadOverMs", FIELD_DURATION, FIELD_OPTIONAL, NULL},
    {0},
};

static const struct field any_message[] = {
    {"t", FIELD_TEXT, FIELD_REQUIRED, NULL},
    {"id", FIELD_WHOLE, FIELD_OPTIONAL, NULL},
    {"epoch", FIELD_WHOLE, FIELD_OPTIONAL, NULL},
    {"leaseExtensionMs", FIELD_DURATION, FIELD_OPTIONAL, NULL},
    {"returnOverMs", FIELD_DURATION, FIELD_OPTIONAL, NULL},
    {"spreadOverMs", FIELD_DURATION, FIELD_OPTIONAL, NULL},
    {0},
};

static const struct field welcome[] = {
    {"protocol", FIELD_ORDINAL, FIELD_REQUIRED, NULL},    {"server", FIELD_OBJECT, FIELD_REQUIRED, NULL},
    {"state", FIELD_TEXT, FIELD_REQUIRED, NULL},          {"term", FIELD_WHOLE, FIELD_REQUIRED, NULL},
    {"settings", FIELD_OBJECT, FIELD_REQUIRED, settings}, {0},
};

static const struct field control[] = {
    {"state", FIELD_TEXT, FIELD_REQUIRED, NULL},
    {"term", FIELD_WHOLE, FIELD_REQUIRED, NULL},
    {0},
};

static const struct field granted[] = {
    {"seq", FIELD_WHOLE, FIELD_REQUIRED, NULL},        {"epoch", FIELD_ORDINAL, FIELD_REQUIRED, NULL},
    {"grant", FIELD_OBJECT, FIELD_REQUIRED, grant},    {"more", FIELD_OBJECTS, FIELD_OPTIONAL, grant},
    {"licenseHash", FIELD_NAME, FIELD_REQUIRED, NULL}, {0},
};

static const struct field queued[] = {
    {"epoch", FIELD_ORDINAL, FIELD_REQUIRED, NULL},
    {"place", FIELD_OBJECT, FIELD_REQUIRED, place},
    {0},
};

/** Only a denial can leave no session, and so have epoch 0. */
static const struct field denied[] = {
    {"seq", FIELD_WHOLE, FIELD_REQUIRED, NULL},
    {"epoch", FIELD_WHOLE, FIELD_REQUIRED, NULL},
    {"denial", FIELD_OBJECT, FIELD_REQUIRED, denial},
    {0},
};

static const struct field consumed[] = {
    {"epoch", FIELD_ORDINAL, FIELD_REQUIRED, NULL},
    {"consumption", FIELD_OBJECT, FIELD_REQUIRED, consumption},
    {"licenseHash", FIELD_NAME, FIELD_REQUIRED, NULL},
    {0},
};

static const struct field borrowed[] = {
    {"epoch", FIELD_ORDINAL, FIELD_REQUIRED, NULL},
    {"token", FIELD_TEXT, FIELD_REQUIRED, NULL},
    {"licenseHash", FIELD_NAME, FIELD_REQUIRED, NULL},
    {0},
};

static const struct field resumed[] = {
    {"epoch", FIELD_ORDINAL, FIELD_REQUIRED, NULL},    {"grants", FIELD_OBJECTS, FIELD_REQUIRED, grant},
    {"queue", FIELD_OBJECTS, FIELD_REQUIRED, place},   {"ended", FIELD_OBJECTS, FIELD_REQUIRED, end},
    {"licenseHash", FIELD_NAME, FIELD_REQUIRED, NULL}, {0},
};

static const struct field heartbeat_answer[] = {
    {"number", FIELD_WHOLE, FIELD_REQUIRED, NULL},
    {"leaseMs", FIELD_DURATION, FIELD_REQUIRED, NULL},
    {"ending", FIELD_OBJECTS, FIELD_REQUIRED, end},
    {0},
};

static const struct field heartbeat_refused[] = {
    {"number", FIELD_WHOLE, FIELD_REQUIRED, NULL},
    {"code", FIELD_TEXT, FIELD_REQUIRED, NULL},
    {0},
};

static const struct field ends[] = {{"grants", FIELD_OBJECTS, FIELD_REQUIRED, end}, {0}};

static const struct field check_processes[] = {{"number", FIELD_WHOLE, FIELD_REQUIRED, NULL}, {0}};

static const struct field error[] = {
    {"code", FIELD_NAME, FIELD_REQUIRED, NULL},
    {"message", FIELD_TEXT, FIELD_REQUIRED, NULL},
    {"retryable", FIELD_FLAG, FIELD_REQUIRED, NULL},
    {"reason", FIELD_NAME, FIELD_OPTIONAL, NULL},
    {0},
};

static const struct field *shape_of(const struct json *message) {
  static const struct {
    const char *type;
    const struct field *shape;
  } shapes[] = {
      {"welcome", welcome},
      {"control", control},
      {"granted", granted},
      {"queued", queued},
      {"denied", denied},
      {"consumed", consumed},
      {"borrowed", borrowed},
      {"resumed", resumed},
      {"heartbeatAnswer", heartbeat_answer},
      {"heartbeatRefused", heartbeat_refused},
      {"ending", ends},
      {"ended", ends},
      {"checkProcesses", check_processes},
      {"error", error},
  };
  for (size_t i = 0; i < sizeof shapes / sizeof *shapes; i++) {
    if (message_is(message, shapes[i].type)) return shapes[i].shape;
  }
  return NULL;
}

bool message_parse(struct json *message, const char *text, size_t length) {
  if (!json_parse(message, text, length, JSON_MESSAGE)) return false;
  if (json_has_shape(message, any_message) && json_has_shape(message, shape_of(message))) return true;
  json_free(message);
  return false;
}

bool message_is(const struct json *message, const char *type) { return json_is(message, "t", type); }
