/**
 * {@code millrace user}: create, list and delete the users that clients authenticate as.
 */
@NullMarked
package io.millrace.cli.user;

import org.jspecify.annotations.NullMarked;
