partial class Example
{
    private readonly string url = "";
    private readonly string jobId = "";
    private readonly int orderId = 7;
    private readonly HttpResponseMessage response = null!;
    private readonly IExports exports = null!;
}

public interface IExports
{
    Task<bool> IsReadyAsync(int exportId);

    Task DownloadAsync(int exportId);

    Task DownloadFromMirrorAsync(int exportId);
}

public interface IPager
{
    Task NotifyAsync(string message);
}

public class Billing
{
    [SwimTask("billing:charge")]
    public Task ChargeAsync(int orderId) => Task.CompletedTask;
}
