package lic.client.internal.servers;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Chooses the addresses that a parallel search dials (guarantee F4 Finding control). */
final class ServerPicks {
  private List<Server> picked = List.of();
  private boolean hasHadServer;

  /** Empty in the client's first search, which dials one server after the other. */
  List<Server> parallel() {
    return hasHadServer ? picked : List.of();
  }

  /** {@code kept} is the link that remains, or null. */
  void searchEnded(Link kept) {
    hasHadServer |= kept != null;
  }

  void clear() {
    picked = List.of();
  }

  /**
   * Picks one address for each server that the welcome from {@code own} lists. An address that it
   * does not list may be any server's, so it counts as a server of its own.
   *
   * @param listed the addresses of each server in the welcome, by its key
   */
  void pick(Collection<Server> all, Map<String, List<Server>> listed, Server own, String ownKey) {
    var keys = new HashMap<Server, String>();
    listed.forEach((key, addresses) -> addresses.forEach(one -> keys.put(one, key)));
    keys.put(own, ownKey);
    var byKey = new LinkedHashMap<String, Server>();
    byKey.put(ownKey, own);
    for (Server server : all) {
      byKey.putIfAbsent(keys.getOrDefault(server, server.address.toString()), server);
    }
    picked = byKey.values().stream().limit(listed.size()).toList();
  }
}
