/* The state of a patched clock, which clock.c applies and the library reads. */

/*
 * A clock as a piecewise linear function of true time, in ns. It reads `shown` at `since`, with
 * slope `rate_before` / 2^32 before that and `rate` / 2^32 after, so a rate change is continuous.
 */
struct line { long since, shown, rate_before, rate; };

enum { wall_line, monotonic_line };

/*
 * Double-buffered: readers use lines[sequence & 1]. The writer fills the other, then increments
 * `sequence`.
 */
struct state {
  volatile unsigned char sequence;
  unsigned char unused[7];
  volatile struct line lines[2][2];
};
