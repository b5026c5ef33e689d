// One setting of the customer: addresses and paths. Defined by packages/core/vectors/settings.json.
#ifndef LIC_LOCAL_SETTING_H
#define LIC_LOCAL_SETTING_H

#include "base/buffer.h"
#include "logic/address.h"

struct setting {
  struct address_list servers;
  /** Each ends with a zero byte. The owner frees it. */
  struct buffer paths;
};

/** Where the text of a setting is from. */
struct setting_origin {
  /** For messages: a variable or a file. */
  const char *name;
  /** The directory of a settings file; otherwise NULL. */
  const char *directory;
};

bool setting_has_entry(const struct setting *setting);

/** The paths stay as they are written. */
bool setting_parse(struct setting *setting, const char *text, struct setting_origin origin, lic_error *error);

/** Makes the paths absolute. */
bool setting_resolve(struct setting *setting, struct setting_origin origin, lic_error *error);

/** Whether the name ends in ".lic", in any case. */
bool is_license_name(const char *name);

/** Adds a name to the path of a directory, which may be empty. */
void path_join(struct buffer *path, const char *name);

#endif
