using System.Net;
using System.Net.Http.Json;
using System.Text;
using Hangfire.Common;
using Swim.Client;
using Swim.Hangfire.Jobs;
using Swim.Hangfire.Recurring;
using Swim.Node;

namespace Swim.Hangfire.Tests.Security;

public sealed class SingleInstanceTests
{
    private const string Document = "tasks: [{ id: swim-job, tool: 'hangfire.default:job' }]";

    [Fact]
    public async Task The_node_requires_a_token_on_its_ports_without_any_setting()
    {
        await using var host = await TestHost.NodeAsync();
        using var client = host.Connect(null);
        using var http = new HttpClient();

        var overGrpc = await Assert.ThrowsAsync<SwimException>(() => client.StartAsync(Document));
        using var overHttp = await http.PostAsJsonAsync($"http://127.0.0.1:{host.Node().HttpPort}/v1/workflows", new { Document });

        Assert.Equal(Grpc.Core.StatusCode.Unauthenticated, overGrpc.Status);
        Assert.Equal(HttpStatusCode.Forbidden, overHttp.StatusCode);
        Assert.Empty((await host.Swim.ListAsync(new())).Workflows);
    }

    [Fact]
    public async Task What_was_stored_before_tls_is_neither_run_nor_read()
    {
        var (id, job) = (JobIds.New(), Job.FromExpression(() => Work()));
        var request = JobRequests.ForJob(new JobPayload(id, MethodCall.Of(job), DateTime.UtcNow, []), job, null).Request;
        var recurring = StoredJson.InputOf(new RecurringPayload("planted", MethodCall.Of(job), "UTC", null, default), "");
        await using var open = await TestHost.Build(static services => services.AddSwimNode()).StartAsync();
        var workflow = (await open.Swim.SubmitAsync(request)).WorkflowId;
        await open.Swim.CreateScheduleAsync(new()
        {
            Name = "hf:planted",
            Cron = "@never",
            Document = request.Document.Replace("hangfire.default:job", Tools.Occurrence),
            InputJson = Encoding.UTF8.GetString(recurring),
        });
        await open.Web.StopAsync();

        await using var host = await TestHost.NodeAsync(settings: $"Swim:Node:Data={open.DataDirectory}");

        Assert.Equal("NOT_A_HANGFIRE_JOB", (await host.Swim.WaitAsync(workflow).WaitAsync(Wait.Timeout)).Tasks[0].Error.Code);
        Assert.Null(host.StateOf(id));
        Assert.Null(host.Get<IRecurringJobManagerV2>().TriggerJob("planted"));
    }

    public static void Work()
    {
    }
}
