/** What several modules need from the operating system: threads that may block, timers, rate limits, file permissions, and the meaning of its errors. */
@NullMarked
package io.millrace.system;

import org.jspecify.annotations.NullMarked;
