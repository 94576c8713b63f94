/** Sends clients to other brokers while this one has no controller, and may name leaders that others have replaced. */
@NullMarked
package io.millrace.network.detour;

import org.jspecify.annotations.NullMarked;
