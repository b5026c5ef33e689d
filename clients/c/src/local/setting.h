// The customer's setting: addresses and paths. Defined by packages/core/vectors/settings.json.
#ifndef LIC_LOCAL_SETTING_H
#define LIC_LOCAL_SETTING_H

#include "base/buffer.h"
#include "logic/address.h"

struct setting {
  struct address_list servers;
  /** Each ends with a zero byte. The owner frees it. */
  struct buffer paths;
};

bool setting_has_entry(const struct setting *setting);

/** `source` says where the text is from. */
bool setting_parse(struct setting *setting, const char *text, const char *source, lic_error *error);

/** Whether the name ends in ".lic", in any case. */
bool is_license_name(const char *name);

#endif
