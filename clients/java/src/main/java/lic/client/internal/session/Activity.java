package lic.client.internal.session;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import lic.client.internal.json.JsonObject;

/** The grants for which the product has reported activity. Any thread may call it. */
final class Activity {
  /** The most grants that a heartbeat may list. */
  private static final int IDLE_GRANTS_MAX = 10_000;

  private final Set<Holding> active = new LinkedHashSet<>();

  synchronized void add(Holding holding) {
    if (holding.end() == null) {
      active.add(holding);
    }
  }

  /** For a grant that has ended. */
  synchronized void remove(Holding holding) {
    active.remove(holding);
  }

  /** The {@code idle} of a heartbeat, or null. */
  synchronized List<JsonObject> idle(double nowMs) {
    var idle = new ArrayList<JsonObject>();
    for (Holding holding : active) {
      if (idle.size() == IDLE_GRANTS_MAX) {
        break;
      }
      idle.add(
          JsonObject.EMPTY
              .with("grant", holding.grant().id())
              .with("ms", Math.max(0, Math.round(nowMs - holding.activeMs()))));
    }
    return idle.isEmpty() ? null : idle;
  }
}
