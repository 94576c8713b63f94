@NullMarked
package io.millrace.queues.delivery;

import org.jspecify.annotations.NullMarked;
