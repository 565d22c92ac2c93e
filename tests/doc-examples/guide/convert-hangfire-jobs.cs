public interface IEncoder
{
    Task EncodeAsync(int videoId, CancellationToken cancellationToken);
}

public class Reports
{
    public Task SendAsync() => Task.CompletedTask;
}

partial class Example
{
    IEncoder encoder;
    DbContext db;
    int orderId;
}
