using System.Net;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Deciding;

/// <summary>A bucket type with a new n_val needs no answer from a dead member.</summary>
public sealed class NewNValSpec : MultiNodeSpec
{
    [Fact(DisplayName = "A new n_val takes conditional writes and sells stock while a member is dead")]
    public async Task Decides_and_sells_beside_a_dead_member()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Processes = ["n3"] });
        using var http = new HttpClient { BaseAddress = cluster[0].Url };
        await Operator.WaitSettledAsync([.. cluster], 3, Patience, Cancel);
        await cluster[2].KillAsync();

        await CreateAsync("/types/names", """{"props":{"datatype":"register","n_val":4,"w":2}}""");
        await CreateAsync("/types/seats", """{"props":{"datatype":"limit","n_val":4,"w":2}}""");

        for (var key = 0; key < 20; key++)
        {
            await SucceedsAsync($"/types/names/buckets/b/datatypes/k{key}?w=decide", """{"assign":"mine"}""");
            await SucceedsAsync($"/types/seats/buckets/b/datatypes/k{key}", """{"initial":1000,"decrement":1}""");
        }

        Task CreateAsync(string path, string body) => cluster[0].Client.JsonAsync(HttpMethod.Put, path, body, Cancel);

        Task SucceedsAsync(string path, string body) => Eventually.TrueAsync(
            async cancel =>
            {
                using var content = new StringContent(body, null, "application/json");
                using var answer = await http.PostAsync(new Uri(path, UriKind.Relative), content, cancel);
                return answer.StatusCode == HttpStatusCode.NoContent ? null : await answer.Content.ReadAsStringAsync(cancel);
            },
            Patience,
            Cancel);
    }
}
