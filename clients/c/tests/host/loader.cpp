// loader PLUG_IN: a host that exports the names of lic.h and lic.hpp, as one with its own copy of the client does.
#include <dlfcn.h>

#include <cstdlib>
#include <thread>

extern "C" void lic_open() { std::abort(); }

namespace lic {
struct Options;
struct Client {
  explicit Client(const Options &options);
};
Client::Client(const Options & /*options*/) { std::abort(); }
}  // namespace lic

static bool use_and_unload(const char *path) {
  void *plug_in = dlopen(path, RTLD_NOW);
  if (plug_in == nullptr || dlsym(plug_in, "lic_checkin") != nullptr) return false;
  const bool works = reinterpret_cast<bool (*)()>(dlsym(plug_in, "plug_in_works"))();
  return dlclose(plug_in) == 0 && works;
}

int main(int argc, char **argv) {
  bool works = argc == 2;
  // A thread's exit runs the destructors that OpenSSL has registered for it.
  for (int round = 0; round < 2 && works; round++) std::thread([&] { works = use_and_unload(argv[1]); }).join();
  // A name lookup may outlast its client, so the code has to be there still.
  return works && dlopen(argv[1], RTLD_NOW | RTLD_NOLOAD) != nullptr ? EXIT_SUCCESS : EXIT_FAILURE;
}
