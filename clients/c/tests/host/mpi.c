// An MPI program whose ranks each hold a seat of `solve`. Rank 0 prints how many do.
#include <lic.h>
#include <mpi.h>

#include "../check.h"

int main(int argc, char **argv) {
  int level = 0;
  int rank = 0;
  MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  lic_options options = {.size = sizeof options, .vendor = "acme", .vendor_keys = getenv("LIC_VENDOR_KEY")};
  lic_request request = {.size = sizeof request, .feature = "solve", .wait_ms = 60000};
  lic_client *client = NULL;
  lic_seat *seat = NULL;
  lic_error error;
  CHECK_FOR(error.message, !lic_open(&options, &client, &error) && !lic_checkout(client, &request, &seat, &error));
  MPI_Barrier(MPI_COMM_WORLD);
  int holds = lic_holds(seat);
  int holders = 0;
  MPI_Reduce(&holds, &holders, 1, MPI_INT, MPI_SUM, 0, MPI_COMM_WORLD);
  if (rank == 0) printf("%d ranks hold a seat\n", holders);
  MPI_Finalize();
  lic_checkin(seat);
  lic_close(client);
  return EXIT_SUCCESS;
}
