/** Calls that administer topics, replicas and users. The module {@code admin} executes them. */
@NullMarked
package io.millrace.api.admin;

import org.jspecify.annotations.NullMarked;
