// on_a_triad VENDOR_KEY BORROW_FILE: tests lic.hpp against the servers in LIC_SERVERS. It prints `revoke ID` when it
// needs a grant to be revoked, and waits for a line of input after `holder`.
#include <chrono>
#include <exception>
#include <future>
#include <iostream>
#include <lic.hpp>
#include <mutex>
#include <stdexcept>
#include <string>
#include <thread>
#include <type_traits>
#include <utility>

static_assert(!std::is_copy_constructible_v<lic::Seat> && std::is_nothrow_move_assignable_v<lic::Seat>);
static_assert(std::is_nothrow_copy_constructible_v<lic::Error>);

namespace {

void expect(bool condition, const std::string &what) {
  if (!condition) {
    throw std::logic_error("expected: " + what);
  }
}

template <typename Call>
std::string code_of(Call call) {
  try {
    call();
    return "no error";
  } catch (const lic::Error &error) {
    return error.code();
  }
}

void frees_seats_when_they_go_out_of_scope(lic::Client &client) {
  const lic::Request request{"one"};
  lic::Seat outer;
  expect(!outer.holds() && outer.id().empty() && outer.count() == 0, "an empty seat holds nothing");
  {
    lic::Seat inner = client.checkout(request);
    outer = std::move(inner);
  }
  expect(outer.holds() && code_of([&] { return client.checkout(request); }) == "NO_SEATS", "a moved seat is kept");
  outer = {};
  const auto throws_with_a_seat = [&] {
    const lic::Seat seat = client.checkout(request);
    return client.checkout(lic::Request{"absent"});
  };
  expect(code_of(throws_with_a_seat) == "UNKNOWN_FEATURE", "a denial is thrown");
  expect(client.checkout(request).holds(), "an exception frees the seat");
}

void reads_what_was_granted(lic::Client &client) {
  lic::Request many{"many", 8};
  many.count_min = 2;
  const auto seats = client.checkout_all({lic::Request{"one"}, many});
  const lic::Seat &seat = seats.at(1);
  expect(seats.at(0).count() == 1 && seat.count() == 5 && seat.feature() == "many", "each feature has its count");
  expect(seat.version() == "12.0" && seat.vendor_data() == "größe" && seat.licensee() == "Test", "the terms");
  expect(seat.expires_at() > std::chrono::system_clock::now() && !seats.at(0).expires_at(), "the expiry");
  const lic::Consumption used = client.consume(lic::Request{"render", 3});
  expect(used.count == 3 && used.left > 0 && !used.resets_at, "units are consumed");
}

void cancels_a_wait(lic::Client &client) {
  const lic::Seat taken = client.checkout(lic::Request{"one"});
  const lic::Canceller canceller = client.canceller();
  lic::Request request{"one"};
  request.wait = std::chrono::hours(1);
  request.canceller = &canceller;
  request.on_queued = [&canceller](int /*position*/) { canceller.cancel(); };
  expect(code_of([&] { return client.checkout(request); }) == "CANCELLED", "the wait is cancelled");
  request.wait = std::chrono::milliseconds(0x1'0000'0001);
  request.canceller = nullptr;
  expect(code_of([&] { return client.checkout(request); }) == "INVALID_ARGUMENT", "a huge wait does not wrap");
}

void reports_its_health(lic::Options options) {
  lic::Client client(options);
  client.connect();
  const lic::Health health = client.health();
  expect(health.state == LIC_HEALTH_AVAILABLE && health.ready && !health.server.empty() && !health.error, "a leader");
  options.offline = true;
  lic::Client offline(options);
  expect(code_of([&] { offline.connect(); }) == "NO_SERVER", "connect fails like a checkout");
  const lic::Health outage = offline.health();
  expect(!outage.ready && outage.error && outage.error->code() == "NO_SERVER", "the cause of an outage");
}

void names_its_user(lic::Client &client) {
  lic::Request request{"one"};
  request.user = "bob";
  request.project = "apollo";
  request.label = "trace-1";
  const lic::Seat seat = client.checkout(request);
  std::cout << "holder\n" << std::flush;
  std::cin.ignore();
  for (const std::string &user : {std::string(), std::string("bob\0x", 5)}) {
    request.user = user;
    expect(code_of([&] { return client.checkout(request); }) == "INVALID_ARGUMENT", "a bad user is refused");
  }
  request.user.reset();
  request.label.assign(257, 'l');
  expect(code_of([&] { return client.checkout(request); }) == "INVALID_ARGUMENT", "a long label is refused");
}

void tells_its_wait(lic::Client &client) {
  const std::chrono::milliseconds pause(20);
  lic::Request request{"one"};
  lic::Seat taken = client.checkout(request);
  expect(taken.waited().count() == 0, "a free seat needs no wait");
  request.wait = std::chrono::hours(1);
  request.on_queued = [&](int /*position*/) {
    std::this_thread::sleep_for(pause);
    taken.checkin();
  };
  expect(client.checkout(request).waited() >= pause, "the time in the queue");
}

std::string loss_of(const lic::Seat &seat) {
  try {
    seat.check();
    return "held";
  } catch (const lic::SeatLost &lost) {
    return lost.code() + ' ' + lost.reason();
  }
}

void reports_a_revocation(lic::Client &client) {
  std::promise<lic::Change> changed;
  lic::Request request{"one"};
  request.on_change = [&changed](const lic::Change &change) { changed.set_value(change); };
  const lic::Seat seat = client.checkout(request);
  expect(loss_of(seat) == "held" && loss_of({}) == "SEAT_LOST checkedIn", "only a held seat passes its check");
  std::cout << "revoke " << seat.id() << '\n' << std::flush;
  const lic::Change change = changed.get_future().get();
  expect(change.state == LIC_ENDED && change.reason == "revoked" && change.note == "for a test", "the change");
  expect(!seat.holds() && seat.end_reason() == "revoked", "the seat has ended");
  expect(loss_of(seat) == "SEAT_LOST revoked", "the loss is thrown");
}

void survives_a_callback_that_blocks_and_throws(const lic::Options &options) {
  std::mutex mutex;
  std::promise<void> called;
  std::exception_ptr thrown;
  {
    lic::Client client(options);
    const std::lock_guard<std::mutex> lock(mutex);
    lic::Request request{"compare"};
    request.on_change = [&](const lic::Change & /*change*/) {
      called.set_value();
      const std::lock_guard<std::mutex> same_lock(mutex);
      throw std::runtime_error("a bug in the product");
    };
    request.on_exception = [&thrown](std::exception_ptr exception) { thrown = std::move(exception); };
    lic::Seat seat = client.checkout(request);
    std::cout << "revoke " << seat.id() << '\n' << std::flush;
    called.get_future().wait();
    expect(code_of([&] { return client.checkout(request); }) == "NO_SEATS", "the seat is taken during its callback");
    seat.checkin_nowait();
    expect(client.checkout(request).holds(), "the seat is free after its checkin");
  }
  expect(thrown != nullptr, "the exception is passed on");
}

void borrows(lic::Client &client, lic::Options options, const std::string &file) {
  lic::Request request{"many", 2};
  request.borrow_file = file;
  client.borrow(request, std::chrono::hours(1));
  options.offline = true;
  lic::Client offline(options);
  const lic::Seat seat = offline.open_borrow(request);
  expect(seat.holds() && seat.count() == 2 && seat.borrowed_until().has_value(), "the borrow works offline");
  expect(seat.borrow_left() > std::chrono::minutes(30) && seat.clock_ahead().count() == 0, "the time left");
  client.return_borrow(file);
}

}  // namespace

int main(int argc, char **argv) try {
  expect(argc == 3, "a key and a file");
  const lic::Options options{"acme", argv[1]};
  expect(code_of([] { return lic::Client({"acme", "no key"}); }) == "INVALID_ARGUMENT", "a bad key is refused");
  const lic::Seat orphan = lic::Client(options).checkout(lic::Request{"one"});
  expect(!orphan.holds() && orphan.feature() == "one", "a seat outlives its client");
  lic::Client client(options);
  frees_seats_when_they_go_out_of_scope(client);
  reads_what_was_granted(client);
  expect(client.features().at(1).vendor_data == "größe" && orphan.source() == "server", "features and sources");
  cancels_a_wait(client);
  reports_its_health(options);
  names_its_user(client);
  tells_its_wait(client);
  reports_a_revocation(client);
  survives_a_callback_that_blocks_and_throws(options);
  borrows(client, options, argv[2]);
  std::cout << "passed\n";
  return 0;
} catch (const std::exception &error) {
  std::cerr << error.what() << '\n';
  return 1;
}
