/**
 * The {@code millrace} command.
 *
 * <pre>
 * {@link io.millrace.cli.Main}       runs "start" itself, and all other commands with picocli
 * StartCommand        runs a broker
 * CommandRunner       runs the other commands and prints their errors
 * HelpText            prints the help of a command
 * cli.command         base classes, connection options, exit codes, error messages
 * cli.record          produce and consume
 * cli.topic, cli.group, cli.transaction, cli.cluster, cli.user
 *                     administration of a cluster
 * cli.log, cli.decode files of a broker
 * </pre>
 */
@NullMarked
package io.millrace.cli;

import org.jspecify.annotations.NullMarked;
