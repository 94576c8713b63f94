/** Handlers of the requests that show and change client quotas. {@code broker.quota} enforces the quotas. */
@NullMarked
package io.millrace.broker.api.quotas;

import org.jspecify.annotations.NullMarked;
