package lic.client.internal.session;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import lic.client.Seat;

/** The watchers of one seat, and the state that they were told last. They must not block. */
public final class Watchers {
  private final List<Consumer<Seat.State>> watchers = new ArrayList<>();
  private volatile Seat.State reported = Seat.State.HOLDING;

  /** The state that was told last. */
  public Seat.State reported() {
    return reported;
  }

  /** A change that the watcher has missed is reported immediately. */
  public synchronized void add(Consumer<Seat.State> watcher) {
    if (reported != Seat.State.ENDED) {
      watchers.add(watcher);
    }
    if (reported != Seat.State.HOLDING) {
      watcher.accept(reported);
    }
  }

  /**
   * Tells nothing after the end, and no loss twice. If the heap is too full to tell the end, the
   * next call continues with the other watchers.
   */
  public synchronized void tell(Seat.State state) {
    if (reported == Seat.State.ENDED || reported == Seat.State.LOST && state == reported) {
      return;
    }
    for (var each = watchers.iterator(); each.hasNext(); ) {
      each.next().accept(state);
      if (state == Seat.State.ENDED) {
        each.remove();
      }
    }
    reported = state;
  }
}
