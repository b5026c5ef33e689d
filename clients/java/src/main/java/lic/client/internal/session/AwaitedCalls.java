package lic.client.internal.session;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import lic.client.internal.time.BlockedTime;
import lic.client.internal.time.Step;

/**
 * The calls that the product's threads wait for. A call sleeps until its deadline or its next
 * event, so that a pass looks at only a few of them.
 */
final class AwaitedCalls {
  private record Alarm(double atMs, long number, Call call) {}

  private final Set<Call> all = new LinkedHashSet<>();
  private final Set<Call> awake = new LinkedHashSet<>();
  private final Map<Call, Alarm> sleeping = new HashMap<>();
  private final TreeSet<Alarm> alarms =
      new TreeSet<>(Comparator.comparingDouble(Alarm::atMs).thenComparingLong(Alarm::number));

  /** The sleeping calls that wait for an answer, rather than for seats. */
  private final Set<Call> unanswered = new HashSet<>();

  private final Set<Call> givingBack = new LinkedHashSet<>();
  private final Set<Call> failingFast = new LinkedHashSet<>();
  private final Set<Call> connecting = new LinkedHashSet<>();
  private long alarmCount;

  int size() {
    return all.size();
  }

  boolean contains(Call call) {
    return all.contains(call);
  }

  boolean isAnyGivingBack() {
    return !givingBack.isEmpty();
  }

  List<Call> all() {
    return List.copyOf(all);
  }

  List<Call> connecting() {
    return List.copyOf(connecting);
  }

  /** The calls that try each address only once, and began by this time. */
  List<Call> failingFast(double beganByMs) {
    return failingFast.stream().takeWhile(call -> call.startedMs <= beganByMs).toList();
  }

  void add(Call call) {
    all.add(call);
    awake.add(call);
    if (call.type.givesBack()) {
      givingBack.add(call);
    } else if (call.type == Call.Type.CONNECT) {
      connecting.add(call);
    } else if (call.failsFast) {
      failingFast.add(call);
    }
  }

  /** Returns false if the call was not awaited. */
  boolean remove(Call call) {
    wake(call);
    awake.remove(call);
    givingBack.remove(call);
    connecting.remove(call);
    failingFast.remove(call);
    return all.remove(call);
  }

  /** Lets the next pass look at a call whose state has changed. */
  void wake(Call call) {
    Alarm alarm = sleeping.remove(call);
    if (alarm != null) {
      alarms.remove(alarm);
      unanswered.remove(call);
      awake.add(call);
    }
  }

  void wakeGivingBack() {
    givingBack.forEach(this::wake);
  }

  /** The calls that this pass has to look at. */
  List<Call> due(Step step) {
    while (!alarms.isEmpty() && step.reached(alarms.first().atMs)) {
      wake(alarms.first().call);
    }
    if (!unanswered.isEmpty()) {
      // Asks for a pass, whose lateness shows a block.
      step.reached(step.nowMs() + BlockedTime.CHECK_EVERY_MS);
    }
    return List.copyOf(awake);
  }

  /** Lets a call sleep, unless a pass may end it before its deadline, or that has passed. */
  void rest(Call call, boolean waitsForSeats, Step step) {
    boolean mayEndEarly = !call.holdings.isEmpty() || call.type == Call.Type.GOODBYE;
    if (mayEndEarly || step.reached(call.deadlineMs)) {
      return;
    }
    var alarm = new Alarm(call.deadlineMs, alarmCount++, call);
    awake.remove(call);
    sleeping.put(call, alarm);
    alarms.add(alarm);
    if (!waitsForSeats && !call.type.givesBack()) {
      unanswered.add(call);
    }
  }
}
