package lic.client;

import java.util.List;

/**
 * The seats of a checkout of several features.
 *
 * @param list one element for each request, in their order
 */
public record Seats(List<Seat> list) implements AutoCloseable {
  /**
   * Copies the list.
   *
   * @param list one element for each request
   */
  public Seats {
    list = List.copyOf(list);
  }

  /** {@return whether all seats are held at this moment} */
  public boolean holds() {
    return list.stream().allMatch(Seat::holds);
  }

  /**
   * Stops work unless all seats are held.
   *
   * @throws SeatLostException as {@link Seat#requireHeld()}
   */
  public void requireHeld() {
    list.forEach(Seat::requireHeld);
  }

  /** Checks all seats in. */
  @Override
  public void close() {
    list.forEach(Seat::close);
  }
}
