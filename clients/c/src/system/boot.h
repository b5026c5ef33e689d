// The processes of this boot of the machine. A living process that is reported as dead may lose its seats, so these
// functions say no whenever they can't be sure.
#ifndef LIC_SYSTEM_BOOT_H
#define LIC_SYSTEM_BOOT_H

#include <stdbool.h>

#include "base/buffer.h"

/**
 * Adds three lines, without a line feed at the end: the boot's id, the namespace of process ids, and the host name.
 * Unlike machine_process_scope(), they differ between boots and between clones.
 */
bool boot_add_scope(struct buffer *scope);

/** Whether no process has this positive id, or only a zombie. */
bool boot_process_is_dead(long id);

#endif
