/** The tasks of the active controller while this broker has that role, and the transfer of the role to another voter. */
@NullMarked
package io.millrace.broker.cluster.controller;

import org.jspecify.annotations.NullMarked;
