/**
 * Applies commands to the cluster image.
 *
 * <p>{@link io.millrace.metadata.command.CommandProcessor} finds the class for a command. This class checks the command as the controller of
 * Apache Kafka does, and returns the next image. Everything here is pure and deterministic: brokers that apply the same commands have the
 * same image.
 */
@NullMarked
package io.millrace.metadata.command;

import org.jspecify.annotations.NullMarked;
