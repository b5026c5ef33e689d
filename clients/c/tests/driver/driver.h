// The driver for the conformance suite (labs/conformance/README.md). It takes seats through the public header alone,
// and borrows the library's JSON and threads.
#ifndef LIC_TESTS_DRIVER_DRIVER_H
#define LIC_TESTS_DRIVER_DRIVER_H

#include "json/json.h"
#include "json/write.h"
#include "lic.h"
#include "system/system.h"

enum { NUMBERS_MAX = 65536 };

struct command;

/** A seat of the runner. */
struct slot {
  struct driver *driver;
  double number;
  /** The id of the command that asks for it. */
  double call;
  lic_seat *seat;
  /** The offline client that a borrow was opened with. */
  lic_client *own_client;
};

struct driver {
  /** Guards the tables, the list and standard output. */
  struct monitor monitor;
  lic_client *clients[NUMBERS_MAX];
  struct slot slots[NUMBERS_MAX];
  struct command *commands;
};

/** A line of input, and the thread that carries it out. */
struct command {
  struct command *next;
  struct driver *driver;
  struct json fields;
  struct thread thread;
  /** Of a pending checkout. */
  lic_canceller *canceller;
  bool is_done;
};

/** Closes the object, prints it as a line, and frees it. */
void driver_print(struct driver *driver, struct buffer *object);

/** Adds the fields of the answer to an open object, unless it fails. */
lic_status driver_carry_out(struct command *command, struct buffer *answer, lic_error *error);

#endif
