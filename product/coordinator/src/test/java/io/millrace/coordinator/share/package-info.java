@NullMarked
package io.millrace.coordinator.share;

import org.jspecify.annotations.NullMarked;
