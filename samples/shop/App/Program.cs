using Shop;
using Swim.Client;
using Swim.Node;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddScoped<Payments>();
builder.Services.AddSwimNode().AddTasks<OrderTasks>();

var app = builder.Build();
var workflow = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "order.yaml"));

app.MapPost("/orders", async (Order order, SwimClient swim) => (await swim.StartAsync(workflow, order)).Id);
app.MapGet("/orders/{id}", OutcomeAsync);
app.MapHealthChecks("/health");
// This sample has no users. Yours says RequireAuthorization().
app.MapSwim("/swim").AllowAnonymous();
app.Run();

// Any instance answers for any order, once it has ended.
static async Task<IResult> OutcomeAsync(string id, SwimClient swim, CancellationToken cancel)
{
    try
    {
        return Results.Ok(await swim.Workflow(id).ResultAsync<Confirmation>(cancel: cancel));
    }
    catch (WorkflowFailedException failed)
    {
        return Results.Problem(failed.Message, statusCode: StatusCodes.Status422UnprocessableEntity);
    }
    catch (SwimException refused) when (!refused.Retryable)
    {
        return Results.NotFound();
    }
}
