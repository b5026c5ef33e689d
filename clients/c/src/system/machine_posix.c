#include <errno.h>
#include <ifaddrs.h>
#include <limits.h>
#include <net/if.h>
#include <signal.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#ifdef __APPLE__
#include <net/if_dl.h>
#include <uuid/uuid.h>
#else
#include <netpacket/packet.h>
#include <sys/auxv.h>
#endif

#include "base/text.h"
#include "system/files.h"
#include "system/machine.h"
#include "system/system.h"

#ifdef __APPLE__
#define MACHINES_STATE "/Library/Application Support"
#define USERS_STATE MACHINES_STATE

static const unsigned char *mac_of(const struct sockaddr *address) {
  const struct sockaddr_dl *link = (const void *)address;
  bool has_mac = address->sa_family == AF_LINK && link->sdl_alen == 6;
  return has_mac ? (const unsigned char *)link->sdl_data + link->sdl_nlen : NULL;
}

static void add_hardware(struct host_facts *facts) {
  uuid_t id;
  uuid_string_t text;
  if (gethostuuid(id, &(struct timespec){.tv_sec = 5}) != 0) return;
  uuid_unparse(id, text);
  host_facts_add(facts, FACT_MACHINE, text);
}

static void add_unlisted_macs(struct host_facts *facts) { (void)facts; }

bool machine_is_privileged(void) { return issetugid() != 0; }
#else
#define MACHINES_STATE "/var/lib"
#define USERS_STATE "/.local/state"

static const unsigned char *mac_of(const struct sockaddr *address) {
  return address->sa_family == AF_PACKET ? ((const struct sockaddr_ll *)(const void *)address)->sll_addr : NULL;
}

struct line {
  char text[SENTENCE_SIZE];
};

/** Of the first of these files that has one. */
static struct line first_line(const char *directory, const char *names) {
  struct line line = {""};
  char name[NAME_SIZE];
  while (line.text[0] == '\0' && text_next_entry(&names, " ", name, sizeof name)) {
    char path[SENTENCE_SIZE];
    struct buffer content = {0};
    text_format(path, sizeof path, "%s/%s", directory, name);
    const char *text = file_read(path, sizeof line.text, &content) == 0 ? buffer_text(&content) : "";
    text_next_entry(&text, "\n", line.text, sizeof line.text);
    buffer_free(&content);
  }
  return line;
}

/** `entry` is a card or a disk in /sys. */
static bool is_removable(const char *entry) {
  char device[SENTENCE_SIZE];
  char path[PATH_MAX];
  text_format(device, sizeof device, "%s/device", entry);
  if (realpath(device, path) == NULL) return false;
  for (char *slash = strrchr(path, '/'); slash != NULL; slash = strrchr(path, '/')) {
    bool is_usb = text_starts_with(slash, "/usb") && slash[4] != '\0' && text_consists_of(slash + 4, DIGITS);
    if (is_usb || text_equal(first_line(path, "removable").text, "removable")) return true;
    *slash = '\0';
  }
  return text_equal(first_line(device, "type").text, "SD");
}

static void add_device(struct host_facts *facts, enum fact_kind kind, const char *entry, const char *value) {
  host_facts_add(facts, kind, value);
  if (value[0] != '\0' && is_removable(entry)) BUFFER_JOIN(&facts->removable, value, "\n");
}

static void add_card(struct host_facts *facts, const char *card) {
  char device[SENTENCE_SIZE];
  text_format(device, sizeof device, "%s/device", card);
  if (!file_exists(device)) return;
  struct line address = first_line(card, "bonding_slave/perm_hwaddr");
  if (address.text[0] == '\0' && text_equal(first_line(card, "addr_assign_type").text, "0"))
    address = first_line(card, "address");
  add_device(facts, FACT_CARDS, card, address.text);
}

static void add_disk(struct host_facts *facts, const char *disk) {
  if (text_equal(first_line(disk, "removable").text, "1")) return;
  add_device(facts, FACT_DISKS, disk, first_line(disk, "serial device/serial device/wwid wwid").text);
}

static void add_each(struct host_facts *facts, const char *directory, void (*add)(struct host_facts *, const char *)) {
  struct buffer names = {0};
  file_list(directory, &names);
  for (size_t at = 0; at < names.length; at += strlen(names.bytes + at) + 1) {
    char path[SENTENCE_SIZE];
    text_format(path, sizeof path, "%s/%s", directory, names.bytes + at);
    if (names.bytes[at] != '.') add(facts, path);
  }
  buffer_free(&names);
}

static void add_hardware(struct host_facts *facts) {
  host_facts_add(facts, FACT_MACHINE, first_line("", "etc/machine-id var/lib/dbus/machine-id").text);
  host_facts_add(facts, FACT_PRODUCT, first_line("/sys/class/dmi/id", "product_uuid").text);
  add_each(facts, "/sys/class/net", add_card);
  add_each(facts, "/sys/block", add_disk);
}

enum { TABLE_BYTES_MAX = 1 << 20 };

/** Whether a table of the kernel has this word. */
static bool is_in_table(const char *path, const char *name) {
  struct buffer table = {0};
  char word[NAME_SIZE];
  bool is_found = false;
  const char *text = file_read(path, TABLE_BYTES_MAX, &table) == 0 ? buffer_text(&table) : "";
  while (!is_found && text_next_entry(&text, " \t\n", word, sizeof word)) is_found = text_equal(word, name);
  buffer_free(&table);
  return is_found;
}

/** An IPv4 address shows by the route to its network. */
static void add_if_connected(struct host_facts *facts, const char *card) {
  const char *name = card + sizeof "/sys/class/net";
  struct line state = first_line(card, "operstate");
  if (!text_equal(state.text, "up") && !text_equal(state.text, "unknown")) return;
  if (is_in_table("/proc/self/net/route", name) || is_in_table("/proc/self/net/if_inet6", name))
    host_facts_add(facts, FACT_MACS, first_line(card, "address").text);
}

/** For a sandbox that forbids netlink sockets, which getifaddrs() needs. */
static void add_unlisted_macs(struct host_facts *facts) { add_each(facts, "/sys/class/net", add_if_connected); }

bool machine_is_privileged(void) { return getauxval(AT_SECURE) != 0; }
#endif

static bool is_connected(const struct ifaddrs *all, const char *name) {
  for (const struct ifaddrs *one = all; one != NULL; one = one->ifa_next) {
    if (one->ifa_addr == NULL || !text_equal(one->ifa_name, name)) continue;
    bool has_ip = one->ifa_addr->sa_family == AF_INET || one->ifa_addr->sa_family == AF_INET6;
    if (has_ip && (one->ifa_flags & IFF_UP) && (one->ifa_flags & IFF_RUNNING)) return true;
  }
  return false;
}

struct host_facts machine_facts(void) {
  struct host_facts facts = {0};
  struct ifaddrs *all = NULL;
  add_hardware(&facts);
  if (getifaddrs(&all) != 0) {
    add_unlisted_macs(&facts);
    return facts;
  }
  for (const struct ifaddrs *one = all; one != NULL; one = one->ifa_next) {
    const unsigned char *mac = one->ifa_addr == NULL ? NULL : mac_of(one->ifa_addr);
    if (mac == NULL || !is_connected(all, one->ifa_name)) continue;
    char text[NAME_SIZE];
    text_format(text, sizeof text, "%02x%02x%02x%02x%02x%02x", mac[0], mac[1], mac[2], mac[3], mac[4], mac[5]);
    host_facts_add(&facts, FACT_MACS, text);
  }
  freeifaddrs(all);
  return facts;
}

void machine_process_scope(struct buffer *scope) {
  char target[NAME_SIZE];
  ssize_t length = readlink("/proc/self/ns/pid", target, sizeof target);
  system_host_name(scope);
  buffer_add_char(scope, ' ');
  if (length > 0) buffer_add(scope, target, (size_t)length);
}

long machine_process_id(void) { return getpid(); }

bool machine_process_has_ended(long id) { return kill((pid_t)id, 0) != 0 && errno == ESRCH; }

void machine_home_directory(struct buffer *path) {
  size_t length = path->length;
  if (!machine_is_privileged()) system_variable("HOME", path);
  if (path->length == length) system_home_directory(path);
}

void machine_state_directory(struct buffer *path, bool is_for_all_users) {
  if (is_for_all_users) {
    buffer_add_text(path, MACHINES_STATE);
    return;
  }
#ifndef __APPLE__
  if (!machine_is_privileged()) system_variable("XDG_STATE_HOME", path);
  if (path->length > 0) return;
#endif
  machine_home_directory(path);
  if (path->length > 0) buffer_add_text(path, USERS_STATE);
}

void machine_own_state_directory(struct buffer *path) {
  system_home_directory(path);
  if (path->length > 0) buffer_add_text(path, USERS_STATE);
}
