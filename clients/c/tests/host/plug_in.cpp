// A plug-in that links the static library.
#include <cstdlib>
#include <lic.hpp>

extern "C" bool plug_in_works() {
  lic::Client client({"acme", std::getenv("LIC_VENDOR_KEY")});
  return client.checkout(lic::Request{"plenty"}).holds();
}
