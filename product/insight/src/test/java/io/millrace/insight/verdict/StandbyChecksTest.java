package io.millrace.insight.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.standby.StandbyStatus;
import io.millrace.api.standby.StandbyStatus.Peer;
import io.millrace.api.standby.StandbyStatus.Refusal;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StandbyChecksTest {
    private static List<String> findings(StandbyStatus status) {
        List<String> lines = new ArrayList<>();
        var diagnosis =
                new Diagnosis(each -> lines.add((each.level() + " " + each.text() + " " + each.action()).strip()));
        diagnosis.check("standby", () -> StandbyChecks.check(diagnosis, status));
        return lines;
    }

    private static StandbyStatus following(List<String> groupsBehind, Refusal... refusals) {
        return following(groupsBehind, "", refusals);
    }

    private static StandbyStatus following(List<String> groupsBehind, String schemaProblem, Refusal... refusals) {
        return new StandbyStatus(
                StandbyStatus.FOLLOWING,
                "id",
                "east:9092",
                StandbyStatus.NO_STANDBY.selection(),
                500,
                "",
                false,
                false,
                List.of(),
                groupsBehind,
                schemaProblem,
                List.of(refusals),
                StandbyStatus.NO_STANDBY.peer());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        primary   | ''         | ERROR There are two primaries. The former primary east:9092 takes records too | --rewind
        read-only | ''         | WARNING The former primary east:9092 is read-only                             | --rewind
        stopped   | A reason.  | WARNING The former primary east:9092 does not copy everything. A reason.      | standby status
        waiting   | No answer. | WARNING The former primary east:9092 cannot be reached, so it may take records | --detach
        follows   | ''         | OK The former primary east:9092                                               | follows this cluster
        """)
    void reportsTheStateOfTheFormerPrimary(String state, String problem, String start, String rest) {
        assertThat(findings(StandbyStatus.ofPrimary(new Peer(state, "east:9092", problem))))
                .singleElement()
                .asString()
                .startsWith(start)
                .contains(problem, rest);
    }

    @Test
    void refusedLoginAtTheFormerPrimaryIsAnError() {
        assertThat(findings(StandbyStatus.ofPrimary(new Peer(Peer.WAITING, "east:9092", "A reason."), true)))
                .singleElement()
                .asString()
                .startsWith("ERROR There may be two primaries")
                .contains("A reason.");
    }

    @Test
    void reportsNothingWithoutAPairOrWhileTheFormerPrimaryStartsToFollow() {
        assertThat(findings(StandbyStatus.NO_STANDBY)).isEmpty();
        assertThat(findings(StandbyStatus.ofPrimary(new Peer(Peer.WAITING, "east:9092", ""))))
                .isEmpty();
    }

    @Test
    void warnsOfARefusalOnlyIfItAlsoAppliesToAFailover() {
        var ofSwitch = new Refusal(false, true, "It has not caught up.");
        assertThat(findings(following(List.of(), ofSwitch)))
                .containsExactly("OK The standby of east:9092 is up to date.");
        assertThat(findings(following(List.of(), ofSwitch, new Refusal(true, false, "Choose a cleanup policy."))))
                .containsExactly("WARNING A failover to this cluster would be refused. Choose a cleanup policy.");
    }

    @Test
    void warnsOfSchemasThatThePrimaryLacks() {
        assertThat(findings(following(List.of(), "The id 7.")))
                .containsExactly("WARNING The primary lacks schemas of its standby. The id 7.");
    }

    @Test
    void namesTheGroupsThatLackThePrimarysOffsets() {
        assertThat(findings(following(List.of("billing"))))
                .singleElement()
                .asString()
                .startsWith("WARNING Groups that do not get the primary's offsets: billing.");
    }
}
