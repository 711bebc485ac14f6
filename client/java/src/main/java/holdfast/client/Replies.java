package holdfast.client;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import holdfast.v1.BatchGetStockRequest;
import holdfast.v1.BatchGetStockResponse;
import holdfast.v1.CommandResult;
import holdfast.v1.ExecuteRequest;
import holdfast.v1.ExecuteResponse;
import holdfast.v1.GetStockResponse;
import java.util.List;

/** Whether a reply is the ledger's answer. No node sends the verdict 0, which an empty reply has. */
final class Replies {
    private Replies() {}

    /** What is wrong with it; null: nothing. */
    static String complaint(Message request, Message reply) {
        if (reply == null) {
            return "the node returned OK without a reply";
        }
        if (reply instanceof ExecuteResponse response) {
            int asked = ((ExecuteRequest) request).getCommandsCount();
            if (response.getResultsCount() != asked) {
                return "the reply has " + response.getResultsCount() + " results for " + asked + " commands";
            }
            return response.getResultsList().stream().allMatch(Replies::hasVerdict) ? null : "a result has no verdict";
        }
        if (reply instanceof BatchGetStockResponse response) {
            int asked = ((BatchGetStockRequest) request).getKeysCount();
            List<GetStockResponse> stocks = response.getStocksList();
            if (stocks.size() != asked) {
                return "the reply has " + stocks.size() + " stock levels for " + asked + " keys";
            }
            return stocks.stream().allMatch(each -> each.getVerdictValue() > 0) ? null : "a stock level has no verdict";
        }
        return hasVerdict(reply) ? null : "the reply has no verdict";
    }

    private static boolean hasVerdict(Message reply) {
        if (reply instanceof CommandResult result) {
            return result.getVerdictValue() > 0;
        }
        FieldDescriptor verdict = reply.getDescriptorForType().findFieldByName("verdict");
        return verdict == null || ((EnumValueDescriptor) reply.getField(verdict)).getNumber() > 0;
    }
}
