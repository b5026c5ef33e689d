package lic.client.internal.servers;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import lic.client.LicenseException;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.MalformedException;
import lic.client.internal.license.Issuer;
import lic.client.internal.license.LicenseText;
import lic.client.internal.time.Clocks;
import lic.client.internal.time.Moment;
import lic.client.internal.time.Step;
import lic.client.internal.wire.Body;
import lic.client.internal.wire.ServerMessage;

/**
 * A connection that verifies its server, and then collects the server's messages. A server that
 * breaks the protocol counts as absent.
 */
public final class Link implements Connection.Listener {
  /** A busy server queues handshakes, so an accepted connection gets a long time. */
  private static final double HANDSHAKE_MS_MAX = 60_000;

  /** A quicker lookup gives a call no further time. */
  private static final double SLOW_LOOKUP_MS = 500;

  /** A dial that no machine has accepted for this long may have gone into a dead network. */
  private static final double SWALLOWED_MS = 1000;

  /**
   * Messages pile up only while a license is fetched. A reload that adds seats may serve all queued
   * checkouts meanwhile, and a client may have 40,000.
   */
  private static final int INBOX_MAX = 128 * 1024;

  private final Address address;
  private final Dialer dialer;
  private final Clocks clocks;
  private final Deque<ServerMessage> inbox = new ArrayDeque<>();
  private final Probe probe = new Probe();
  private Moment dialled;
  private Connection connection;
  private boolean isLookingUp;
  private double resolvedMs = Double.NEGATIVE_INFINITY;
  private boolean isAccepted;
  private String nonce;
  private boolean hasNamedProcess;
  private String certificateSha256;
  private ServerMessage welcome;
  private Issuer issuer;
  private double handshakeMs;
  private Body.Control control;
  private double controlSinceMs;
  private boolean hasCarriedSession;
  private boolean wasUsed;
  private boolean isGivenUp;
  private boolean isSilent;
  private boolean isForeign;
  private boolean hasStalled;
  private LicenseException failure;

  Link(Address address, Dialer dialer, Clocks clocks) {
    this.address = address;
    this.dialer = dialer;
    this.clocks = clocks;
    dialled = clocks.now();
  }

  void attach(Connection dialling) {
    connection = dialling;
  }

  @Override
  public void lookingUp() {
    isLookingUp = true;
  }

  /** The server's time begins after a slow lookup. */
  @Override
  public void resolved() {
    Moment now = clocks.now();
    if (isLookingUp && now.monotonicMs() >= dialled.monotonicMs() + SLOW_LOOKUP_MS) {
      dialled = now;
      resolvedMs = now.monotonicMs();
    }
    isLookingUp = false;
  }

  @Override
  public void accepted() {
    isAccepted = true;
  }

  @Override
  public void secured(String shownSha256) {
    certificateSha256 = shownSha256;
    JsonObject hello = dialer.hello(shownSha256);
    nonce = hello.text("nonce");
    hasNamedProcess = hello.has("process");
    send(hello);
  }

  @Override
  public void received(String text) {
    try {
      ServerMessage message = ServerMessage.parse(text);
      probe.heard(clocks.now().monotonicMs());
      isSilent = false;
      if (welcome == null) {
        greeted(message);
      } else if (message.body() instanceof Body.Control next) {
        control = next;
        controlSinceMs = clocks.now().monotonicMs();
      } else if (message.body() instanceof Body.CheckProcesses question) {
        answer(question);
      } else if (inbox.size() >= INBOX_MAX) {
        failed("it sends too many messages");
      } else if (!Probe.isAnswer(message.body())) {
        inbox.add(message);
      }
    } catch (MalformedException cause) {
      isForeign = welcome == null;
      failed("it sent a malformed message: " + cause.getMessage());
    } catch (LicenseException cause) {
      fail(cause);
    }
  }

  @Override
  public void failed(String why) {
    fail(new LicenseException("NO_SERVER", why));
  }

  @Override
  public void foreign(String why) {
    isForeign = welcome == null;
    failed(why);
  }

  /** Ends the link for a reason that counts against its address. */
  public void fail(LicenseException cause) {
    if (failure == null) {
      failure = cause;
      connection.abort();
      dialer.log.report("connection failed", "address", address, "why", cause.getMessage());
    }
  }

  /**
   * Ends the link. An orderly end of a session's connection could release its seats (guarantee L6
   * Release on disconnect).
   */
  public void drop() {
    if (hasCarriedSession) {
      connection.abort();
    } else {
      connection.close();
    }
  }

  /** Fails the link if its handshake takes too long. */
  public void poll(Step step) {
    if (welcome == null
        && failure == null
        && step.waited(dialled.monotonicMs(), HANDSHAKE_MS_MAX)) {
      hasStalled = isAccepted;
      failed("no answer");
    }
  }

  /** Probes the link if it is quiet. Returns whether a probe has got no answer in time. */
  public boolean probe(Step step) {
    probe.sendIfDue(connection, step);
    return probe.isOverdue(step);
  }

  /** Sends a message. */
  public void send(JsonObject message) {
    wasUsed = welcome != null;
    connection.send(message.toString());
  }

  /** Whether more than the hello was sent. */
  public boolean wasUsed() {
    return wasUsed;
  }

  /** Says whether a session depends on this connection. */
  public void carriesSession(boolean carries) {
    hasCarriedSession = carries;
  }

  /** Whether the server has been silent for so long that it is dialled again beside this link. */
  public boolean isGivenUp() {
    return isGivenUp;
  }

  /** Whether no message has arrived since the link was given up. */
  public boolean isSilent() {
    return isSilent;
  }

  /**
   * The name of the leader that this server is or relays to. Null if there is none, or it is
   * silent.
   */
  public String leaderName() {
    if (!isReady() || isSilent) {
      return null;
    } else if (control.isLeader()) {
      return welcome().serverName();
    }
    return control.relays() ? control.leaderName() : null;
  }

  /** Is told that the server has answered, perhaps after the link was given up. */
  public void answered() {
    isGivenUp = false;
  }

  /** Whether the server is verified and still connected. */
  public boolean isReady() {
    return welcome != null && failure == null;
  }

  /** Why the link has ended, or null. */
  public LicenseException failure() {
    return failure;
  }

  /** The messages that wait for the session. */
  public Deque<ServerMessage> inbox() {
    return inbox;
  }

  /** What was dialled. */
  public Address address() {
    return address;
  }

  /** When the link was begun, or its slow lookup has ended. */
  public Moment dialled() {
    return dialled;
  }

  /** The verified welcome. Like the following methods, it needs a link that is ready. */
  public Body.Welcome welcome() {
    return (Body.Welcome) welcome.body();
  }

  /** The server, with the license of its welcome. */
  public Issuer issuer() {
    return issuer;
  }

  /** How long the server took from the dial to its welcome. */
  public double handshakeMs() {
    return handshakeMs;
  }

  /** The server's newest word on its state. */
  public Body.Control control() {
    return control;
  }

  /**
   * Orders links by term first. Within a term: the leader, then the relay in use, then a server
   * that is not to be avoided.
   */
  long rank(Link relay) {
    return 8 * control().term()
        + (control().isLeader() ? 4 : 0)
        + (this == relay ? 2 : 0)
        + (control().avoid() ? 0 : 1);
  }

  void giveUp() {
    isGivenUp = true;
    isSilent = true;
    dialer.log.report("connection silent", "address", address);
  }

  /** Whether the link has failed on an answer that was not from a license server. */
  boolean isForeign() {
    return isForeign;
  }

  /** Whether the connection was accepted, and its handshake has timed out. */
  boolean hasStalled() {
    return hasStalled;
  }

  double controlSinceMs() {
    return controlSinceMs;
  }

  /** When the last message arrived, monotonic. */
  double heardMs() {
    return probe.heardMs();
  }

  boolean isLookingUp() {
    return isLookingUp;
  }

  /** The end of a slow lookup, monotonic. */
  double resolvedMs() {
    return resolvedMs;
  }

  boolean isAccepted() {
    return isAccepted;
  }

  boolean isSwallowed(double nowMs) {
    return !isAccepted && !isLookingUp && nowMs >= dialled.monotonicMs() + SWALLOWED_MS;
  }

  /** The question is no part of a session, so it neither waits for one nor uses the link up. */
  private void answer(Body.CheckProcesses question) {
    if (hasNamedProcess) {
      List<Long> ended = question.ids().stream().filter(dialer.processes::hasEnded).toList();
      JsonObject answer = JsonObject.EMPTY.with("t", "processesEnded");
      connection.send(answer.with("number", question.number()).with("ids", ended).toString());
    }
  }

  private void greeted(ServerMessage message) {
    if (message.body() instanceof Body.Refusal refusal) {
      if (refusal.code().equals("ACCESS_REFUSED")) {
        connection.refused();
        // The refusal is unsigned, so its text is not the vendor's word, and may repeat the proof.
        throw new LicenseException(
            refusal.code(),
            "it serves hosted seats, but did not accept a license key from this client");
      }
      throw new LicenseException(refusal.code(), refusal.message());
    }
    if (!(message.body() instanceof Body.Welcome body)) {
      throw new MalformedException("its first message is no welcome");
    }
    try {
      issuer = dialer.trust().check(body.json(), nonce, certificateSha256);
    } catch (LicenseException cause) {
      String vendor = LicenseText.claimedVendor(String.valueOf(body.json().value("license")));
      throw new LicenseException(cause.code(), cause.getMessage(), Map.of("vendor", vendor));
    }
    if (!body.hasBookings()) {
      throw new LicenseException(
          "PROTOCOL_UNSUPPORTED",
          "it is too old for this product, so ask its administrator to upgrade it");
    }
    welcome = message;
    connection.verified();
    control = body.control();
    dialer.log.report("connected", "address", address, "state", control.state());
    controlSinceMs = clocks.now().monotonicMs();
    handshakeMs = controlSinceMs - dialled.monotonicMs();
  }
}
