@NullMarked
package io.millrace.coordinator.share.delivery;

import org.jspecify.annotations.NullMarked;
