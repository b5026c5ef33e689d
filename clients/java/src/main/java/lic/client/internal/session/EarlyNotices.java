package lic.client.internal.session;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import lic.client.internal.session.Requests.Pending;
import lic.client.internal.wire.ServerMessage;

/** The notices that may have overtaken the answer to a request in flight. */
final class EarlyNotices {
  private static final int NOTICES_MAX = 1024;

  /** {@code lastId} is that of the newest request when the message arrived. */
  private record Notice(ServerMessage message, long lastId) {}

  private final Deque<Notice> notices = new ArrayDeque<>();

  /** {@code oldest} is the request that has been in flight longest, or null. */
  void add(ServerMessage message, long lastId, Pending oldest) {
    notices.add(new Notice(message, lastId));
    while (!notices.isEmpty() && (oldest == null || notices.peek().lastId < oldest.id)) {
      notices.remove();
    }
  }

  boolean areTooMany() {
    return notices.size() > NOTICES_MAX;
  }

  /** Passes on the notices that have arrived since this request was sent. */
  void replayAfter(Pending request, Consumer<ServerMessage> handle) {
    for (Notice notice : notices) {
      if (notice.lastId >= request.id) {
        handle.accept(notice.message);
      }
    }
  }

  void clear() {
    notices.clear();
  }
}
