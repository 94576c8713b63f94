/**
 * Handlers for SASL authentication and for the credentials of users.
 */
@NullMarked
package io.millrace.broker.api.users;

import org.jspecify.annotations.NullMarked;
