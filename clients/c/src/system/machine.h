// What identifies this machine and its processes (docs/reference/license-file.md, Host ids).
#ifndef LIC_SYSTEM_MACHINE_H
#define LIC_SYSTEM_MACHINE_H

#include <stdbool.h>

#include "system/host_facts.h"

/** Free them with host_facts_free(). */
struct host_facts machine_facts(void);

/** Adds a text that is the same for all processes that see the same process ids. */
void machine_process_scope(struct buffer *scope);

long machine_process_id(void);

/** False if the system does not know. */
bool machine_process_has_ended(long id);

/** Whether the program has more rights than the user who has set its environment. */
bool machine_is_privileged(void);

/** Adds what `~` stands for (docs/reference/local-licenses.md, The user's name); nothing if that is unknown. */
void machine_home_directory(struct buffer *path);

/** Adds where programs keep their state; nothing if that is unknown. */
void machine_state_directory(struct buffer *path, bool is_for_all_users);

#ifdef _WIN32
/** Adds nothing if the registry can't be read. */
void machine_add_guid(struct buffer *text);
#else
/** The same for the user's home from the user database, whatever the environment says. */
void machine_own_state_directory(struct buffer *path);
#endif

#endif
