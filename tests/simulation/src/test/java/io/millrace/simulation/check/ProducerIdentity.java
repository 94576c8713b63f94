package io.millrace.simulation.check;

/** Producer id and epoch, which distinguish the runs of a transactional producer. */
public record ProducerIdentity(long producerId, short epoch) {}
