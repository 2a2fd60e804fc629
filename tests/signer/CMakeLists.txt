holdfast_test(signer_test
    SOURCES options_test.cpp request_test.cpp signatures_test.cpp signer_page_test.cpp
    LINKS signer
    LABELS unit signer)
