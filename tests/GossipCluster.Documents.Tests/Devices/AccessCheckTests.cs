using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Tests;
using GossipCluster.Documents.Atomic;
using GossipCluster.Documents.Data;
using GossipCluster.Documents.Devices;
using static GossipCluster.Core.Data.Types.DocumentSteps;
using static GossipCluster.Documents.Tests.Devices.SharedBucket;

namespace GossipCluster.Documents.Tests.Devices;

public sealed class AccessCheckTests
{
    private static readonly Selection Own = SelectionTests.Where("{'/owner':'ann'}");

    private readonly SharedBucket _bucket = new();
    private DeviceAccess _access = new(Own, Own, MayHandOver: false);
    private int _number;

    public AccessCheckTests()
    {
        _bucket.Declare("/owner");
        _bucket.Put("own", "{'owner':'ann'}");
        _bucket.Put("job", "{'code':4711,'owner':'bob'}");
    }

    [Fact]
    public void A_foreign_document_answers_like_a_missing_one()
    {
        BatchStep[] attempts =
        [
            AddOne("job"), Assign("job", "ann"), Step("job", Operation.Delete.Instance),
            Step("job", Edit("/n", Set("1")) with { Expect = [Expecting("/code", "4711")] }),
            AddOne("job") with { Operation = new(Put("{'owner':'ann'}")) { IfMatch = [ValueTag.Any] } },
            AddOne("own") with { Operation = new(Inner: null), Numbering = new Numbering("job", "/number") },
        ];
        var ofForeign = Array.ConvertAll(attempts, step => Try(step));
        Assert.Equal("{'code':4711,'owner':'bob'}", _bucket.TextOf("job"));

        _bucket.Delete("job");

        Assert.All(ofForeign, Assert.NotNull);
        Assert.Equal(ofForeign, attempts.Select(step => Try(step)));
    }

    [Fact]
    public void A_creation_cannot_overwrite_a_foreign_document()
    {
        EditDocument[] creations = [Put("{'owner':'ann'}"), Patch("{'owner':'ann'}"), new(Default("{}", Enter(("owner", Set("'ann'")))))];

        Assert.All(creations, creation => Assert.Equal("condition-failed", Try(Step("job", creation))?.Error));
        Assert.All(creations, (creation, i) => Assert.Null(Try(Step($"new-{i}", creation))));
    }

    [Fact]
    public void A_document_leaves_the_selection_only_if_the_application_allows_that()
    {
        Assert.Equal("forbidden", Try(Assign("own", "bob"))?.Error);
        Assert.Equal("{'owner':'ann'}", _bucket.TextOf("own"));

        _access = _access with { MayHandOver = true };

        Assert.Null(Try(Assign("own", "bob")));
        Assert.Equal("forbidden", Try(Step("new", Put("{'owner':'bob'}")))?.Error);
    }

    [Fact]
    public void A_wider_selection_for_writing_reveals_no_value()
    {
        _access = _access with { Writes = null };

        Assert.Null(Try(AddOne("job")));
        Assert.Equal("forbidden", Try(Assign("job", "ann"))?.Error);
        var numbered = Try(AddOne("job") with { Numbering = new Numbering("counter", "/code") });
        Assert.DoesNotContain("4711", numbered!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_limit_of_documents_counts_the_selection()
    {
        _bucket.Sizes = new DeviceSizes { DocumentsMax = 2 };

        Assert.Null(Try(Step("second", Put("{'owner':'ann'}"))));
        Assert.Equal("bucket-full", Try(Step("third", Put("{'owner':'ann'}")))?.Error);

        _access = _access with { Writes = null };

        Assert.Null(Try(Step("third", Put("{'owner':'bob'}"))));
    }

    [Fact]
    public void A_single_value_cannot_become_an_array_but_a_stored_array_can_stay()
    {
        var nested = Selection.Of([new() { Where = """{"/team/lead":"ann"}""" }], indexes: null);
        _access = new DeviceAccess(Reads: null, nested, MayHandOver: false) { Scalars = [new ScalarMember(0, "/team/lead")] };
        _bucket.Put("shared", "{'team':{'lead':['ann','eve']}}");

        Assert.Equal("forbidden", Try(Step("new", Put("{'team':{'lead':['ann','bob']}}")))?.Error);
        Assert.Equal("forbidden", Try(Step("new", Put("{'team':[{'lead':'ann'},{'lead':'bob'}]}")))?.Error);
        Assert.Equal("forbidden", Try(Step("shared", Put("{'team':{'lead':['ann','bob']}}")))?.Error);
        Assert.Null(Try(Step("new", Put("{'team':{'lead':'ann'}}"))));
        Assert.Null(Try(AddOne("shared")));
    }

    private static BatchStep Assign(string name, string owner) => Step(name, Edit("/owner", Set($"'{owner}'")));

    private ChangeRefusal? Try(params BatchStep[] steps)
    {
        _number++;
        var reply = _bucket.Sync(_bucket.Request([Change(_number, steps)]) with { Access = _access, Revision = _number - 1 });
        return reply.AppliedCount == 1 ? null : reply.Outcomes!.Runs[0].Refused[^1].Refusal;
    }
}
