// hold FEATURE: takes a seat of the vendor acme, and prints its state for each line of input. Exit code 3: the seat was
// lost at some time. A real product has the vendor's key in its code, where users can't replace it.
#include <atomic>
#include <cstdlib>
#include <exception>
#include <iostream>
#include <lic.hpp>
#include <string>

namespace {

const char *state_text(lic_state state) {
  if (state == LIC_HOLDING) {
    return "holding";
  }
  return state == LIC_LOST ? "lost" : "ended";
}

int hold(const std::string &feature, const std::string &vendor_key) {
  std::atomic<bool> was_lost = false;
  lic::Client client({"acme", vendor_key});
  lic::Request request{feature};
  request.on_change = [&was_lost](const lic::Change & /*change*/) { was_lost = true; };
  const lic::Seat seat = client.checkout(request);
  std::cout << "granted " << seat.id() << '\n' << std::flush;
  for (std::string line; std::getline(std::cin, line);) {
    const lic_state state = seat.state();
    if (state != LIC_HOLDING) {
      was_lost = true;
    }
    std::cout << state_text(state) << '\n' << std::flush;
  }
  return was_lost || !seat.holds() ? 3 : 0;
}

}  // namespace

int main(int argc, char **argv) try {
  const char *vendor_key = std::getenv("LIC_VENDOR_KEY");
  if (argc < 2 || vendor_key == nullptr) {
    std::cerr << "usage: LIC_VENDOR_KEY=KEY hold FEATURE\n";
    return 1;
  }
  return hold(argv[1], vendor_key);
} catch (const lic::Error &error) {
  std::cerr << error.what() << " (" << error.code() << ")\n";
  return 1;
} catch (const std::exception &error) {
  std::cerr << error.what() << '\n';
  return 1;
}
