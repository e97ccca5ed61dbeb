import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.ClientCalls;
import java.util.concurrent.TimeUnit;

/** Usage: Calls.java COUNT TARGET... Calls each target, and prints the error of the first call that fails. */
public class Calls {
  public static void main(String[] args) {
    int count = Integer.parseInt(args[0]);
    for (int i = 1; i < args.length; i++) {
      ManagedChannel channel = Grpc.newChannelBuilder("xds:///" + args[i], InsecureChannelCredentials.create()).build();
      System.out.println("result " + args[i] + " " + call(channel, args[i], count));
      channel.shutdownNow();
    }
    System.out.println("finished");
  }

  private static String call(ManagedChannel channel, String target, int count) {
    var request = HealthCheckRequest.newBuilder().setService(target).build();
    try {
      for (int i = 0; i < count; i++) {
        var options = CallOptions.DEFAULT.withDeadlineAfter(90, TimeUnit.SECONDS);
        ClientCalls.blockingUnaryCall(channel, HealthGrpc.getCheckMethod(), options, request);
      }
      return "ok";
    } catch (StatusRuntimeException e) {
      return (e.getMessage() + " " + e.getCause()).replace('\n', ' ');
    }
  }
}
