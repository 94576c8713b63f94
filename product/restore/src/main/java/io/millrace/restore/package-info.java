/** Takes restore points: one broker directs the steps, and all leaders carry them out. */
@NullMarked
package io.millrace.restore;

import org.jspecify.annotations.NullMarked;
