package io.millrace.compat.conversation;

import io.millrace.compat.conversation.ProducerSettings.Delivery;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * A producer sends a load, and closes its connection.
 *
 * @param byteRate its quota; 0 for none
 * @param repeatsLastRequest whether it sends its last request again on a new connection, as after a lost response
 * @param ending what becomes of its transaction, if it has one
 */
record Produce(ProducerSettings settings, Load load, int byteRate, boolean repeatsLastRequest, Ending ending)
        implements Step {
    enum Ending {
        COMMIT,
        ABORT,
        LEFT_OPEN,
        /** Another instance starts, and this one goes on. */
        FENCED
    }

    static Produce draw(Draw draw, TopicSettings topic) {
        var settings = ProducerSettings.draw(draw);
        var load = Load.draw(draw);
        return new Produce(
                settings,
                settings.delivery() == Delivery.ACKS_0 ? load.forAcks0(topic) : load,
                draw.percent(25)
                        ? Math.max(load.bytes(), load.valueBytesMax()) / 2 + (load.oddPercent() > 0 ? 1 << 20 : 0)
                        : 0,
                draw.percent(30),
                draw.oneOf(List.of(Ending.values())));
    }

    @Override
    public Map<String, Integer> quotas() {
        return byteRate == 0 ? Map.of() : Map.of("producer_byte_rate", byteRate);
    }

    @Override
    public void perform(Run run, String clientId) throws IOException {
        var producer = new Producer(run, settings, clientId);
        if (settings.delivery() == Delivery.ACKS_0) {
            int batchBytesMax = Math.min(settings.batchSize(), run.settings().batchBytesMax() / 2);
            producer.sendWithoutAcks(load.requests(run, settings, batchBytesMax));
        } else {
            producer.send(load.requests(run, settings, settings.batchSize()), repeatsLastRequest, ending);
        }
        run.appendToAll(new byte[1]);
    }
}
