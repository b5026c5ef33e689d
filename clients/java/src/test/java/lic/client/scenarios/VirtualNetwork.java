package lic.client.scenarios;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.JsonParser;
import lic.client.internal.servers.Address;
import lic.client.internal.servers.Connection;

/** The servers of a scenario. They do only what its steps say. */
final class VirtualNetwork implements Connection.Network {
  /** What is on its way to the client. */
  final Deque<Runnable> events = new ArrayDeque<>();

  private final JsonObject setup;
  private final Observations seen;
  private final List<Link> links = new ArrayList<>();
  private final Map<Long, String> modes = new HashMap<>();
  private final Map<String, Object> answers = new HashMap<>();

  VirtualNetwork(JsonObject setup, Observations seen) {
    this.setup = setup;
    this.seen = seen;
  }

  @Override
  public Connection dial(Address address, Connection.Listener listener) {
    var link = new Link(setup.textsIfAny("servers").indexOf(address.toString()) + 1, listener);
    links.add(link);
    link.observe(Observations.of("dial"));
    switch (modes.getOrDefault(link.server, "refuse")) {
      case "accept" -> link.accept();
      case "refuse" -> link.fail();
      case "ignore" -> {}
      default -> throw new AssertionError("unknown mode " + modes.get(link.server));
    }
    return link;
  }

  void listen(long server, String mode) {
    modes.put(server, mode);
  }

  void answer(long server, String type, Object message) {
    answers.put(server + type, message);
  }

  void send(Object link, Object message) {
    links.get(((Number) seen.resolve(link)).intValue() - 1).deliver(message);
  }

  void reset(long server) {
    links.stream().filter(link -> link.server == server).forEach(Link::fail);
  }

  private final class Link implements Connection {
    private final int number = links.size() + 1;
    private final long server;
    private final Listener listener;
    private boolean isAccepted;
    private boolean isEnded;

    Link(long server, Listener listener) {
      this.server = server;
      this.listener = listener;
    }

    @Override
    public void send(String text) {
      JsonObject message = observe(JsonParser.object(text));
      Object answer = answers.get(server + message.text("t"));
      if (answer != null) {
        seen.named.put("it", message);
        deliver(answer);
      }
    }

    @Override
    public void close() {
      hangUp(true);
    }

    @Override
    public void abort() {
      hangUp(false);
    }

    void accept() {
      isAccepted = true;
      tell(listener::accepted);
      tell(() -> listener.secured(setup.text("certificateSha256")));
    }

    void fail() {
      isAccepted = false;
      tell(() -> listener.failed("reset"));
    }

    void deliver(Object message) {
      String text = seen.resolve(message).toString();
      tell(() -> listener.received(text));
    }

    JsonObject observe(JsonObject fields) {
      JsonObject observation = fields.with("server", server).with("link", number);
      seen.list.add(observation);
      return observation;
    }

    private void hangUp(boolean isOrderly) {
      if (isAccepted && !isEnded) {
        observe(Observations.of("hangUp").with("orderly", isOrderly));
      }
      isEnded = true;
    }

    private void tell(Runnable event) {
      events.add(
          () -> {
            if (!isEnded) {
              event.run();
            }
          });
    }
  }
}
