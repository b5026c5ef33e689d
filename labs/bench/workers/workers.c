// As workers.mjs, with a thread for each worker.
#include <lic.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

static long turns;
static atomic_int failures;

static void *work(void *client) {
  lic_request request = {.size = sizeof request, .feature = "compare"};
  for (long turn = 0; turn < turns; turn++) {
    lic_seat *seat = NULL;
    if (lic_checkout(client, &request, &seat, NULL)) failures++;
    lic_checkin(seat);
  }
  return NULL;
}

static long long now_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000LL + now.tv_nsec / 1000000;
}

int main(int argc, char **argv) {
  if (argc != 3) return EXIT_FAILURE;
  long workers = strtol(argv[1], NULL, 10);
  turns = strtol(argv[2], NULL, 10);
  pthread_t threads[workers];
  lic_options options = {.size = sizeof options, .vendor = "acme", .vendor_keys = getenv("LIC_VENDOR_KEY")};
  lic_client *client = NULL;
  if (lic_open(&options, &client, NULL)) return EXIT_FAILURE;
  long long start_ms = now_ms();
  for (long i = 0; i < workers; i++) {
    if (pthread_create(&threads[i], NULL, work, client) != 0) return EXIT_FAILURE;
  }
  for (long i = 0; i < workers; i++) pthread_join(threads[i], NULL);
  printf("%d %lld\n", failures, now_ms() - start_ms);
  lic_close(client);
  return EXIT_SUCCESS;
}
