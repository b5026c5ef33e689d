// without_servers VENDOR_KEY LICENSE_FILE STORE: uses one license as a trial and as a file, installs it, and prints
// what it gets.
#include <fstream>
#include <iostream>
#include <lic.hpp>
#include <string>

namespace {

lic::Seat try_checkout(lic::Client &client) {
  try {
    lic::Seat seat = client.checkout(lic::Request{"solve"});
    std::cout << seat.source() << '\n';
    return seat;
  } catch (const lic::Error &error) {
    std::cout << error.code() << '\n';
    return {};
  }
}

}  // namespace

int main(int argc, char **argv) try {
  if (argc != 4) {
    return 2;
  }
  lic::Options options{"acme", argv[1]};
  std::getline(std::ifstream(argv[2]), options.trial, '\0');
  options.license_store = argv[3];
  lic::Client trial(options);
  options.servers = argv[2];
  lic::Client not_opted_in(options);
  options.local_licenses = true;
  lic::Client file(options);

  const lic::Seat first = try_checkout(trial);
  try_checkout(not_opted_in);
  const lic::Seat second = try_checkout(file);
  try_checkout(file);
  const lic::Feature listed = file.features().at(0);
  std::cout << listed.feature << ' ' << listed.vendor_data << ' ' << listed.source_path << '\n';
  std::cout << file.install(options.trial) << '\n';
  std::cout << file.features().at(0).source_path << '\n';
  return first.holds() && second.source_path() == argv[2] && listed.expires_at == first.expires_at().value() ? 0 : 1;
} catch (const std::exception &error) {
  std::cerr << error.what() << '\n';
  return 1;
}
