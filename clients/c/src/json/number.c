#include "json/number.h"

#include <fenv.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "json/json.h"

enum {
  /** Enough significant digits to tell any two doubles apart. */
  DIGITS_MAX = 17,
  /** Exponents stop growing here, far beyond the length of any document. */
  EXPONENT_MAX = 100000000,
};

// Under the program's floating-point environment, 1e999 could trap, and another rounding would break signatures.
#if defined(__MINGW64__) && defined(__x86_64__)
// The static library must link with every version of MinGW, and their fenv_t differ.
#include <xmmintrin.h>

typedef unsigned float_environment;

static void use_default_environment(float_environment *saved) {
  *saved = _mm_getcsr();
  _mm_setcsr(_MM_MASK_MASK | _MM_ROUND_NEAREST);
}

static void restore_environment(const float_environment *saved) { _mm_setcsr(*saved); }
#else
typedef fenv_t float_environment;

#ifdef __ELF__
// A program without libm has no functions to change its environment, and need not link libm for this library.
#pragma weak fegetenv
#pragma weak fesetenv
#define HAS_FENV (fegetenv != NULL && fesetenv != NULL)
#else
#define HAS_FENV true
#endif

static void use_default_environment(float_environment *saved) {
  if (!HAS_FENV) return;
  fegetenv(saved);
  fesetenv(FE_DFL_ENV);
}

static void restore_environment(const float_environment *saved) {
  if (HAS_FENV) fesetenv(saved);
}
#endif

static bool skip(const char **at, const char *end, char character) {
  if (*at == end || **at != character) return false;
  ++*at;
  return true;
}

/** Moves a run of digits to `digits`, and returns its length. */
static long take_digits(const char **at, const char *end, struct buffer *digits) {
  const char *start = *at;
  while (*at < end && **at >= '0' && **at <= '9') ++*at;
  buffer_add(digits, start, (size_t)(*at - start));
  return (long)(*at - start);
}

static bool read_exponent(const char **at, const char *end, long *exponent) {
  if (!skip(at, end, 'e') && !skip(at, end, 'E')) return true;
  bool is_negative = !skip(at, end, '+') && skip(at, end, '-');
  const char *start = *at;
  for (; *at < end && **at >= '0' && **at <= '9'; ++*at) {
    if (*exponent < EXPONENT_MAX) *exponent = 10 * *exponent + (**at - '0');
  }
  if (is_negative) *exponent = -*exponent;
  return *at > start;
}

/** Rewrites a number without its point: 1.25e1 as 125e-1. */
static bool rewrite(const char **at, const char *end, struct buffer *out) {
  if (skip(at, end, '-')) buffer_add_char(out, '-');
  const char *first = *at;
  long whole_digits = take_digits(at, end, out);
  if (whole_digits == 0 || (whole_digits > 1 && *first == '0')) return false;
  bool has_point = skip(at, end, '.');
  long decimals = has_point ? take_digits(at, end, out) : 0;
  long exponent = 0;
  if ((has_point && decimals == 0) || !read_exponent(at, end, &exponent)) return false;
  char suffix[24];
  text_format(suffix, sizeof suffix, "e%ld", exponent - decimals);
  buffer_add_text(out, suffix);
  return !out->has_failed;
}

bool json_number_read(const char **text, const char *end, double *number) {
  struct buffer rewritten = {0};
  float_environment environment;
  use_default_environment(&environment);
  *number = rewrite(text, end, &rewritten) ? strtod(buffer_text(&rewritten), NULL) : INFINITY;
  bool is_finite = isfinite(*number);
  restore_environment(&environment);
  buffer_free(&rewritten);
  return is_finite;
}

/** A positive number: 0.DIGITS times ten to the power of `point`. */
struct decimal {
  char digits[DIGITS_MAX + 1];
  int count;
  int point;
};

static struct decimal rounded(double number, int count) {
  struct decimal decimal = {0};
  char text[48];
  text_format(text, sizeof text, "%.*e", count - 1, number);
  const char *at = text;
  for (; *at != 'e'; at++) {
    if (*at >= '0' && *at <= '9') decimal.digits[decimal.count++] = *at;
  }
  decimal.point = (int)strtol(at + 1, NULL, 10) + 1;
  return decimal;
}

static double value_of(const struct decimal *decimal) {
  char text[48];
  text_format(text, sizeof text, "%se%d", decimal->digits, decimal->point - decimal->count);
  return strtod(text, NULL);
}

/** The fewest digits that are read as this number again. */
static struct decimal shortest(double number) {
  for (int count = 1; count < DIGITS_MAX; count++) {
    struct decimal decimal = rounded(number, count);
    if (value_of(&decimal) == number) return decimal;
    // Above a power of two the doubles are twice as far apart, so the next decimal may fit where the nearest does not.
    if (decimal.digits[count - 1]++ != '9' && value_of(&decimal) == number) return decimal;
  }
  return rounded(number, DIGITS_MAX);
}

static void format_decimal(char *text, size_t size, const struct decimal *decimal) {
  static const char zeros[] = "000000000000000000000";
  const char *digits = decimal->digits;
  int point = decimal->point;
  if (point > 21 || point <= -6) {
    text_format(text, size, "%c%s%se%+d", digits[0], decimal->count > 1 ? "." : "", digits + 1, point - 1);
  } else if (point >= decimal->count) {
    text_format(text, size, "%s%.*s", digits, point - decimal->count, zeros);
  } else if (point > 0) {
    text_format(text, size, "%.*s.%s", point, digits, digits + point);
  } else {
    text_format(text, size, "0.%.*s%s", -point, zeros, digits);
  }
}

void json_number_write(struct buffer *out, double number) {
  char text[48];
  float_environment environment;
  use_default_environment(&environment);
  if (json_number_is_whole(number)) {
    text_format(text, sizeof text, "%.0f", fabs(number));
  } else {
    struct decimal decimal = shortest(fabs(number));
    format_decimal(text, sizeof text, &decimal);
  }
  if (number < 0) buffer_add_char(out, '-');
  buffer_add_text(out, text);
  restore_environment(&environment);
}

bool json_number_is_whole(double number) { return fabs(number) <= JSON_WHOLE_MAX && number == (double)(int64_t)number; }
