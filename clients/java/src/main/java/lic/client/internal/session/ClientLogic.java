package lic.client.internal.session;

import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import lic.client.Health;
import lic.client.LicenseException;
import lic.client.Seat;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.MalformedException;
import lic.client.internal.servers.Address;
import lic.client.internal.servers.Connection;
import lic.client.internal.servers.Dialer;
import lic.client.internal.servers.Link;
import lic.client.internal.servers.Servers;
import lic.client.internal.servers.Unavailable;
import lic.client.internal.time.BlockedTime;
import lic.client.internal.time.Clocks;
import lic.client.internal.time.Moment;
import lic.client.internal.time.Step;
import lic.client.internal.wire.Body;
import lic.client.internal.wire.ReconnectStorm;
import lic.client.internal.wire.ServerMessage;

/**
 * A client without I/O, threads and clocks of its own. It connects the session to the leader. Its
 * owner calls {@link #advance} after events, and when the time that it has returned comes.
 */
public final class ClientLogic {
  private final Session session;
  private final Calls calls;
  private final Patience patience;
  private final LeaderWatch watch;
  private final SearchTiming timing;
  private final Servers servers;
  private final Dialer dialer;
  private final Clocks clocks;
  private final BlockedTime blocked = new BlockedTime();

  /** The link that the session uses, with its gate and term. Null while there is none. */
  private Link link;

  private LicenseGate gate;
  private long term;
  private boolean isRelayed;

  /** When a silent link was last given up, monotonic. */
  private double givenUpMs = Double.NEGATIVE_INFINITY;

  /** A reading of the clocks since the last sleep. */
  private Moment awake;

  /** {@code random} makes secrets, so outside tests it must be secure. */
  public ClientLogic(
      List<Address> addresses,
      Identity identity,
      double controlWaitMs,
      Dialer dialer,
      Clocks clocks,
      Random random) {
    session = new Session(identity, random);
    calls = session.calls;
    patience = new Patience(session, controlWaitMs);
    watch = new LeaderWatch(dialer.log());
    timing = new SearchTiming(session, watch, random);
    servers = new Servers(addresses, dialer, random);
    this.dialer = dialer;
    this.clocks = clocks;
    awake = clocks.now();
  }

  /** The session resumes at these addresses, as soon as it has no working connection. */
  public void moveTo(List<Address> addresses, Connection.Network network) {
    dialer.use(network);
    servers.moveTo(addresses, link);
    timing.announce(ReconnectStorm.NONE);
    timing.endSearch();
  }

  /** From now on, the client keeps a connection to the leader even while it is idle. */
  public void watch() {
    watch.start(clocks.now().monotonicMs());
  }

  /** As of the last pass. Any thread may call it. */
  public Health health() {
    return watch.health();
  }

  /** Begins a call. It waits for no pause after earlier dials. */
  public void begin(Call call) {
    if (call.type == Call.Type.CONNECT) {
      watch();
    }
    if (!isConnected()) {
      if (!session.needsServer() && !calls.isAwaited()) {
        // The refusals that the search of a watch has met may be outdated.
        timing.endSearch();
      }
      servers.hurry(Double.NEGATIVE_INFINITY);
      // Only the first of several calls does this, so that a slow network can complete a dial.
      if (!calls.isAwaited()) {
        servers.cancelSwallowedDials(clocks.now().monotonicMs());
      }
    }
    calls.begin(call, clocks.now());
    blocked.expectStep(call.startedMs);
  }

  /** The caller has stopped waiting. Whatever the call obtains is given back. */
  public void abandon(Call call) {
    calls.abandon(call);
  }

  /** Ends a call that is still awaited. Whatever it obtains is given back. */
  public void fail(Call call, LicenseException error) {
    calls.failIfAwaited(call, error);
  }

  /** Gives a grant back with this call, unless the servers have ended it. */
  public void checkin(Holding holding, Call checkin) {
    if (calls.holdings.remove(holding, Seat.End.CHECKED_IN)) {
      begin(checkin);
    } else {
      checkin.updates().add(new Call.Done(new Body.Empty(), List.of()));
    }
  }

  /** Ends all calls and grants. No server is dialled for a session that has nothing. */
  public void sayGoodbye(Call goodbye, Supplier<LicenseException> closed) {
    watch.close();
    calls.failAll(closed);
    boolean hasServer = session.isBound() || session.needsServer();
    calls.holdings.removeAll(Seat.End.CHECKED_IN);
    begin(goodbye);
    calls.releaseWait.beginClose(goodbye.startedMs);
    servers.hurry(goodbye.startedMs - Patience.URGENT_MS);
    if (!hasServer) {
      calls.unsent.clear();
      calls.finish(goodbye, new Body.Empty());
    }
  }

  /**
   * From now on, tells each leader that the process is exiting, so that it ends the session when
   * the connection closes (guarantee L12 Exiting processes). Calls and grants continue.
   */
  public void announceExit() {
    session.heartbeats.announceExit();
    servers.hurry(clocks.now().monotonicMs() - Patience.URGENT_MS);
  }

  /** Whether the exit should wait for a server to confirm {@link #announceExit}. */
  public boolean owesExit() {
    return session.heartbeats.owesExit() && session.needsServer();
  }

  /** Ends all grants and tells their listeners, in whatever state an error has left the rest. */
  public void endGrants(Seat.End why) {
    calls.holdings.removeAll(why);
    calls.holdings.report(new Step(clocks.now(), blocked));
  }

  /** Ends all connections in order. */
  public void stop() {
    if (link != null) {
      link.carriesSession(false);
    }
    if (gate != null) {
      gate.close();
    }
    servers.keepOnly(null);
  }

  /**
   * Does everything that is due. Returns when it must be called again, monotonic; infinite if only
   * after an event.
   */
  public double advance() {
    Step step;
    do {
      step = new Step(clocks.now(), blocked);
      noticeBlock(step.nowMs());
      pass(step);
      blocked.expectStep(step.nextMs());
    } while (step.nextMs() <= step.nowMs());
    return step.nextMs();
  }

  private void pass(Step step) {
    noticeSleep(step.now());
    if (link != null) {
      receive(step);
      giveUpIfSilent(step);
    }
    servers.poll(step, link);
    if (watch.isStarted()) {
      probe(step);
    }
    boolean isRefused = servers.haveFailedPermanently(timing.fromMs());
    if (isRefused) {
      calls.failAll(servers::failure);
    } else if (!isConnected()) {
      calls.failFast(servers.allFailedSinceMs(), servers::failure);
    }
    calls.poll(step, isConnected() && session.isBound(), progress(), this::unavailable);
    use(servers.best(step, isRelayed ? link : null, timing.fromMs()), step);
    watchLeader(step, isRefused);
    if (isConnected() && session.restartIfStale(step.now()) && link.wasUsed()) {
      // A late result from the old session's queue would pass for one of the next session.
      link.failed("no answer within a lease");
      step.again();
    } else if (isConnected()) {
      gate.watchExpiry(step);
      for (JsonObject message : session.outgoing(step, link.control())) {
        link.send(message);
        step.again();
      }
    }
    calls.holdings.report(step);
    search(step);
  }

  /**
   * Handles what has arrived, before a later event can end its link. {@link #advance} must follow.
   */
  public void receive() {
    if (link != null) {
      receive(new Step(clocks.now(), blocked));
    }
  }

  private void receive(Step step) {
    for (ServerMessage message = gate.next(step); message != null; message = gate.next(step)) {
      double silentSinceMs = session.silentSinceMs();
      try {
        session.receive(message, gate.issuer(), step.now());
      } catch (MalformedException cause) {
        link.failed("it sent a malformed message: " + cause.getMessage());
      }
      dialer.keepReceipt(message);
      if (message.body() instanceof Body.HeartbeatAnswer answer) {
        timing.announce(answer.storm());
      }
      if (session.silentSinceMs() > silentSinceMs) {
        link.answered();
      }
      if (session.silentSinceMs() == Double.POSITIVE_INFINITY) {
        patience.reset();
      }
    }
  }

  private void giveUpIfSilent(Step step) {
    double silenceMs = patience.giveUpAfterMs(link, step.now());
    if (isConnected() && !gate.isWaiting() && step.waited(session.silentSinceMs(), silenceMs)) {
      patience.gaveUpAfter(silenceMs);
      giveUp(step);
    }
  }

  private void giveUp(Step step) {
    givenUpMs = step.nowMs();
    servers.giveUp(link, givenUpMs);
  }

  private void probe(Step step) {
    servers.probeOthers(step, link);
    if (link == null || !link.isReady()) {
      return;
    }
    boolean owesNoAnswer = session.silentSinceMs() == Double.POSITIVE_INFINITY;
    if (link.probe(step) && !link.isSilent()) {
      giveUp(step);
    } else if (link.isGivenUp() && !link.isSilent() && owesNoAnswer) {
      link.answered();
      step.again();
    }
  }

  private void watchLeader(Step step, boolean isRefused) {
    String leader = link == null ? null : link.leaderName();
    if (leader == null) {
      watch.missing(step, isRefused, servers::failureAfter);
    } else {
      watch.found(leader);
      calls.connected();
    }
  }

  private void noticeBlock(double nowMs) {
    double blockedMs = blocked.noteStep(nowMs);
    if (blockedMs >= BlockedTime.NOTABLE_MS_MIN) {
      dialer.log().report("thread blocked or suspended", "atLeastMs", (long) blockedMs);
    }
  }

  /** The machine may have woken in another network, where what it had begun gets no answer. */
  private void noticeSleep(Moment now) {
    if (now.isSkewedFrom(awake)) {
      awake = now;
      session.heartbeats.forget();
      servers.keepOnly(link);
      servers.hurry(now.monotonicMs());
    }
  }

  private boolean isConnected() {
    return link != null && !link.isGivenUp();
  }

  private Progress progress() {
    boolean mayConnect = servers.allFailedSinceMs() < givenUpMs;
    return new Progress(
        servers.welcomedMs(),
        servers.resolvedMs(),
        mayConnect ? givenUpMs : Double.NEGATIVE_INFINITY);
  }

  /** A binding ends with its link, and with the term of its server. */
  private void use(Link best, Step step) {
    if (best == link
        && (best == null
            || best.control().term() == term && isRelayed != best.control().isLeader())) {
      return;
    }
    if (gate != null) {
      gate.close();
    }
    link = best;
    gate = best == null ? null : new LicenseGate(best, session, dialer);
    if (best == null) {
      session.unbind();
    } else {
      term = best.control().term();
      isRelayed = !best.control().isLeader();
      timing.announce(best.welcome().storm());
      best.answered();
      best.carriesSession(true);
      best.inbox().clear();
      session.connect(best.welcome(), best.handshakeMs());
    }
    step.again();
  }

  /**
   * Dials other servers while the leader is unknown, or its answer is overdue. In the steady state
   * there is one link.
   */
  private void search(Step step) {
    boolean hasLeader = isConnected() && !isRelayed;
    if (!session.needsServer() && !watch.isStarted()
        || hasLeader
            && !step.reached(session.unservedSinceMs() + patience.askOthersAfterMs(link))) {
      timing.endSearch();
      servers.keepOnly(link);
      return;
    }
    if (timing.isParallel()) {
      servers.dialInParallel(step, timing.delays(step.now()));
    }
    if (timing.isDue(step) && !(hasLeader && servers.isConfirmed(link))) {
      servers.search(step, timing.delays(step.now()));
      if (watch.isUnavailable() || timing.isLostSoon(step)) {
        servers.redial(step, Patience.LOST_REDIAL_MS, link);
      }
    }
  }

  private LicenseException unavailable(double waitedMs) {
    LicenseException error =
        isConnected() && session.isBusy()
            ? Unavailable.busy(dialer.isHosted(), session.isStoreFull())
            : servers.failureAfter(waitedMs);
    double nowMs = clocks.now().monotonicMs();
    return CallErrors.withAdvice(blocked.advice(nowMs - waitedMs, nowMs), error);
  }
}
