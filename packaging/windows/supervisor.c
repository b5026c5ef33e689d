// The service itself: reports its state to Windows, and decides when the server is restarted.
#include "host.h"

// The tests shorten the times.
#ifndef TIME_DIVISOR
#define TIME_DIVISOR 1
#endif

enum {
  BACKOFF_MS_MIN = 1000 / TIME_DIVISOR,
  BACKOFF_MS_MAX = 30000 / TIME_DIVISOR,
  STABLE_MS = 60000 / TIME_DIVISOR,
  CHECKPOINT_MS = 1000 / TIME_DIVISOR,
  KILL_AFTER_MS = STOP_MS / TIME_DIVISOR,
  EXIT_INVALID_CONFIG = 2,
};

static const wchar_t *service_name, *config_path;
static SERVICE_STATUS_HANDLE manager;
static SERVICE_STATUS status = {.dwServiceType = SERVICE_WIN32_OWN_PROCESS};
static HANDLE stop_requested, ready;

static void report(DWORD state) {
  bool is_pending = state == SERVICE_START_PENDING || state == SERVICE_STOP_PENDING;
  bool can_stop = state == SERVICE_START_PENDING || state == SERVICE_RUNNING;
  status.dwCurrentState = state;
  status.dwControlsAccepted = can_stop ? SERVICE_ACCEPT_STOP | SERVICE_ACCEPT_PRESHUTDOWN : 0;
  status.dwCheckPoint = is_pending ? status.dwCheckPoint + 1 : 0;
  status.dwWaitHint = is_pending ? STOP_WAIT_MS : 0;
  SetServiceStatus(manager, &status);
}

static DWORD WINAPI on_control(DWORD control, DWORD, void *, void *) {
  if (control == SERVICE_CONTROL_STOP || control == SERVICE_CONTROL_PRESHUTDOWN)
    return error_unless(SetEvent(stop_requested));
  return control == SERVICE_CONTROL_INTERROGATE ? NO_ERROR : ERROR_CALL_NOT_IMPLEMENTED;
}

static bool is_set(HANDLE event) { return WaitForSingleObject(event, 0) == WAIT_OBJECT_0; }

/** Runs the server until it exits or a stop is requested. Returns how long it was ready. */
static ULONGLONG watch(struct server *server) {
  HANDLE events[] = {stop_requested, server->process, ready};
  DWORD event;
  while ((event = WaitForMultipleObjects(3, events, FALSE, CHECKPOINT_MS)) == WAIT_TIMEOUT)
    report(status.dwCurrentState);
  if (event != WAIT_OBJECT_0 + 2) return 0;
  ULONGLONG since = GetTickCount64();
  clear_failure();
  report(SERVICE_RUNNING);
  WaitForMultipleObjects(2, events, FALSE, INFINITE);
  return GetTickCount64() - since;
}

/** Returns the server's exit code, and leaves the cause in `reason`. */
static DWORD run_server(ULONGLONG *ready_ms) {
  struct server server = {0};
  DWORD code = 1;
  *reason = 0;
  ResetEvent(ready);
  DWORD error = start_server(&server, config_path, ready);
  *ready_ms = error == NO_ERROR ? watch(&server) : 0;
  if (is_set(stop_requested)) report(SERVICE_STOP_PENDING);
  // The server transfers leadership and exits when its input closes.
  CloseHandle(server.input);
  bool has_exited = error == NO_ERROR && WaitForSingleObject(server.process, KILL_AFTER_MS) == WAIT_OBJECT_0;
  if (has_exited) GetExitCodeProcess(server.process, &code);
  end_server(&server);
  if (error != NO_ERROR) {
    snprintf(reason, sizeof reason, "The lic.exe beside the service host can't be started (Windows error %lu).", error);
  } else if (!has_exited) {
    snprintf(reason, sizeof reason, "The server did not stop in time, and was killed.");
    record_failure(service_name);
  } else if (*reason == 0) {
    snprintf(reason, sizeof reason, "The server exited with code %lu.", code);
  }
  return code;
}

static void WINAPI service_main(DWORD, wchar_t **) {
  manager = RegisterServiceCtrlHandlerExW(service_name, on_control, NULL);
  report(SERVICE_START_PENDING);
  for (DWORD backoff_ms = BACKOFF_MS_MIN; !is_set(stop_requested); backoff_ms = min(2 * backoff_ms, BACKOFF_MS_MAX)) {
    ULONGLONG ready_ms;
    DWORD code = run_server(&ready_ms);
    if (is_set(stop_requested)) break;
    // Any other exit is a failure, even with code 0, which a killed process can have.
    record_failure(service_name);
    if (code == EXIT_INVALID_CONFIG) {
      status.dwWin32ExitCode = ERROR_SERVICE_SPECIFIC_ERROR;
      status.dwServiceSpecificExitCode = code;
      break;
    }
    if (ready_ms >= STABLE_MS) backoff_ms = BACKOFF_MS_MIN;
    // This checkpoint's wait hint covers the longest backoff.
    report(status.dwCurrentState);
    WaitForSingleObject(stop_requested, backoff_ms);
  }
  report(SERVICE_STOPPED);
}

DWORD run_service(const wchar_t *name, const wchar_t *config) {
  service_name = name;
  config_path = config;
  locate_logs(name, config);
  stop_requested = CreateEventW(NULL, TRUE, FALSE, NULL);
  ready = CreateEventW(NULL, TRUE, FALSE, NULL);
  SERVICE_TABLE_ENTRYW table[] = {{L"", service_main}, {NULL, NULL}};
  return error_unless(stop_requested != NULL && ready != NULL && StartServiceCtrlDispatcherW(table));
}
